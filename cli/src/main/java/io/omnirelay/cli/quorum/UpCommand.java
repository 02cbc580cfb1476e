package io.omnirelay.cli.quorum;

import io.meshkit.api.RegistryException;
import io.meshkit.client.ClientContext;
import io.meshkit.client.Endpoint;
import io.omnirelay.cli.common.ContextResolver;
import io.omnirelay.cli.common.ContextResolver.Source;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.LocalRegions;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.installation.Installation;
import io.omnirelay.cli.ops.members.MemberPoll;
import io.omnirelay.cli.quorum.files.Layout;
import io.omnirelay.cli.quorum.files.NodeMarks;
import io.omnirelay.cli.quorum.files.NodeSpec;
import io.omnirelay.cli.quorum.files.OffSiteReminder;
import io.omnirelay.cli.quorum.files.Ports;
import io.omnirelay.cli.quorum.files.QuorumFiles;
import io.omnirelay.cli.quorum.files.QuorumLock;
import io.omnirelay.cli.quorum.process.LocalNode;
import io.omnirelay.cli.quorum.process.Startup;
import io.omnirelay.cli.quorum.process.StartupOutcome;
import io.omnirelay.cli.quorum.process.StartupState;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay quorum up}: creates a local quorum's files if necessary, starts the nodes that are not running, and
 * waits until they are ready.
 */
@Command(
        name = "up",
        description = "Starts a quorum on this machine, and first creates it if there is none.",
        exitCodeListHeading = "%nExit code:%n",
        exitCodeList = {
            "0:All nodes are ready.",
            "9:No node failed, but no majority was ready in time.",
            "11:A node failed to start, or is not ready yet while the others serve."
        },
        footer = {
            "",
            "Node N listens on base+(N-1)*10 (HTTPS), +1 (gRPC), +2 (Raft), +3 (node to node).",
            "Only nodes that are not running are started; one that was removed from the quorum is not.",
            "A started node keeps running if another fails or the wait times out: fix the cause and repeat",
            "the command. A node that has lost its data fetches it from the others: give it time with --wait."
        })
@IgnoredOptions({"--timeout", "--consistency", "--node"})
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
final class UpCommand implements Callable<Integer> {
    static final int BASE_PORT_DEFAULT = 9440;
    static final int NODES_DEFAULT = 3;
    private static final int SUGGESTED_BASE_PORT_MAX = 65_000;

    @ParentCommand
    QuorumCommand quorum;

    @Option(names = "--base-port", paramLabel = "PORT", description = "Base port of a new quorum. Default: 9440.")
    @Nullable
    Integer basePort;

    @Option(names = "--nodes", paramLabel = "N", description = "Size of a new quorum: 1, 3, 5 or 7. Default: 3.")
    @Nullable
    Integer nodes;

    @Option(
            names = "--regions",
            paramLabel = "NAME",
            split = ",",
            description =
                    "Start a quorum for each region, in DIR/NAME and with ports 100 apart; the first is the primary,"
                            + " the others follow it. Default DIR: ~/.omnirelay/regions.")
    @Nullable
    List<String> regions;

    @Option(
            names = "--chaos",
            description = "For a new quorum: allow chaos experiments, and write a canary for probes.")
    boolean chaos;

    @Option(
            names = "--detach",
            negatable = true,
            defaultValue = "true",
            fallbackValue = "true",
            description = "Return when the quorum is ready (default); --no-detach stays in the foreground until Ctrl-C"
                    + " stops the quorum.")
    boolean detach;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            description = "How long to wait until all are ready. Default: ${DEFAULT-VALUE}.")
    int waitSeconds = 120;

    @Override
    public Integer call() throws IOException {
        Installation.ofProcess().requireServer();
        ContextResolver resolver = quorum.resolveLocalContext();
        Optional<LocalRegions> multiRegionSetup = new RegionFiles(this).find(resolver);
        if (multiRegionSetup.isPresent()) {
            return new RegionsUp(this, multiRegionSetup.get()).run();
        }
        Layout layout = layout(resolver);
        boolean isNew = !QuorumFiles.exist(layout);
        UpReport report = new UpReport(
                layout, quorum.upCommandText(layout), isNew, quorum.global().format(), quorum.streams());
        if (isNew) {
            create(layout, report.messageStream());
        } else if (chaos) {
            quorum.streams()
                    .err()
                    .println("note: --chaos has no effect on an existing quorum; set chaos.enabled in each node's"
                            + " server.yaml instead");
        }
        List<Endpoint> endpoints = ClientContext.load(layout.clientYaml()).endpoints();
        if (!matchesOptions(endpoints)) {
            throw RegistryException.precondition(
                    "the options do not match the existing quorum in " + layout.directory() + ", which has "
                            + endpoints.size() + " nodes and base port "
                            + endpoints.getFirst().httpsPort(),
                    "Omit --nodes and --base-port, or specify another directory with --data.");
        }
        List<LocalNode> localNodes = LocalNode.requireLocal(layout, endpoints);
        quorum.global().useContext(layout.clientYaml().toString());
        int exitCode;
        try (Session session = quorum.session();
                MemberPoll poll = new MemberPoll(
                        session.client(),
                        session::connect,
                        localNodes.stream().map(LocalNode::node).toList())) {
            Startup startup = new Startup(localNodes, poll, quorum.streams());
            exitCode = start(layout, localNodes, startup, report);
        }
        if (!detach) {
            quorum.streams().flush();
            Startup.awaitExit(localNodes, report.messageStream());
        }
        return exitCode;
    }

    /**
     * Returns the quorum directory to use. If it was selected only because that quorum was started last, and --nodes or
     * --base-port contradict it, returns the default directory instead.
     */
    private Layout layout(ContextResolver resolver) {
        Layout layout = Layout.of(resolver.directory());
        if (resolver.source() == Source.STARTED_LAST
                && QuorumFiles.exist(layout)
                && !matchesOptions(ClientContext.load(layout.clientYaml()).endpoints())) {
            return quorum.newLayout();
        }
        resolver.noteImplicitSelection(quorum.streams());
        return layout;
    }

    private int start(Layout layout, List<LocalNode> localNodes, Startup startup, UpReport report) throws IOException {
        Duration timeout = Duration.ofSeconds(waitSeconds);
        try (QuorumLock lock = QuorumLock.acquire(layout)) {
            if (!detach) {
                Startup.stopWithThisProcess(localNodes);
            }
            Startup.Result result = startup.run(Installation.ofProcess(), timeout);
            recordOutcome(layout, result.outcome());
            return report.print(result, timeout);
        }
    }

    private void create(Layout layout, PrintStream out) throws IOException {
        int count = nodes == null ? NODES_DEFAULT : nodes;
        int firstPort = basePort == null ? BASE_PORT_DEFAULT : basePort;
        validateSizeAndPort(count, firstPort);
        List<String> existingNodes = new NodeMarks(layout).nodes();
        if (!existingNodes.isEmpty()) {
            throw RegistryException.precondition(
                    "cannot create a quorum in " + layout.directory() + ": it contains the files of "
                            + existingNodes.getFirst() + ", a member that joined an existing quorum",
                    "Start that member with its service manager, or run: omnirelay server run --config "
                            + layout.config(existingNodes.getFirst()));
        }
        QuorumFiles.checkUsable(layout);
        List<NodeSpec> specs = NodeSpec.onLoopback(count, firstPort);
        Ports.checkFree(specs);
        String token = QuorumFiles.create(layout, specs);
        if (chaos) {
            for (NodeSpec spec : specs) {
                Files.writeString(
                        layout.config(spec.node()),
                        "chaos: {enabled: true}\nprobes: {canary-interval-ms: 2000}\n",
                        StandardOpenOption.APPEND);
            }
        }
        out.println("Created a new quorum of " + count + " in " + layout.directory());
        out.println("Administrator's token, shown once (kept in " + layout.adminToken() + "): " + token);
        out.println(OffSiteReminder.created(layout));
        out.flush();
    }

    private boolean matchesOptions(List<Endpoint> endpoints) {
        return (nodes == null || nodes == endpoints.size())
                && (basePort == null || basePort == endpoints.get(0).httpsPort());
    }

    static void validateSizeAndPort(int count, int firstPort) {
        if (count != 1 && count != 3 && count != 5 && count != 7) {
            throw RegistryException.invalid(
                    "--nodes: " + count + " is not a valid quorum size", "Specify 1, 3, 5 or 7.");
        }
        if (firstPort < 1) {
            throw QuorumErrors.basePortOutOfRange(firstPort, SUGGESTED_BASE_PORT_MAX);
        }
    }

    /** Records on disk which nodes have been up or have data, and makes this quorum the default for later commands. */
    void recordOutcome(Layout layout, StartupOutcome outcome) throws IOException {
        NodeMarks marks = new NodeMarks(layout);
        marks.markServed(outcome.nodes(state -> state.isResponding() || marks.hasData(state.node())), marks.nodes());
        if (!outcome.nodes(StartupState::isRunning).isEmpty()) {
            quorum.rememberAsDefault(layout);
        }
    }
}
