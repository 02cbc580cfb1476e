package io.omnirelay.cli.quorum;

import com.google.protobuf.util.Timestamps;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.ClientContext;
import io.meshkit.client.Endpoint;
import io.meshkit.v1.RecoveryReport;
import io.meshkit.v1.RecoveryTask;
import io.omnirelay.cli.MeantQuorum;
import io.omnirelay.cli.mesh.Session;
import io.omnirelay.cli.mesh.Without;
import io.omnirelay.cli.output.Confirmation;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.Visible;
import io.omnirelay.cli.snapshot.BackupFolder;
import io.omnirelay.cli.snapshot.PointChoice;
import io.omnirelay.cli.snapshot.RecoveryInput;
import io.omnirelay.cli.snapshot.RestorePoint;
import io.omnirelay.pki.QuorumAuthority;
import io.omnirelay.pki.SecretFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code omnirelay quorum recover} (ADR-0037). */
@Command(
        name = "recover",
        description = {
            "Rebuilds a quorum that has lost its majority, from a member's data or from a backup.",
            "It keeps its id, CAs, tokens, certificates and audit history, so clients need no change."
        },
        footer = {
            "",
            "--data names the quorum's directory, which must have the keys of its CAs in tls/. Nodes that still",
            "run from it are stopped, and their files are moved to before-recovery-TIME there. New nodes on this",
            "machine are started; copy the directories of the others to their hosts."
        })
@Without({"--timeout", "--consistency", "--node", "--json", "--output"})
@SuppressWarnings("NullAway.Init") // The parent and the source are set by picocli.
final class RecoverCommand implements Callable<Integer> {
    private static final Duration ASK_LIMIT = Duration.ofSeconds(3);
    private static final Duration STOP_GRACE = Duration.ofSeconds(10);
    private static final Pattern TOKEN_HASH = Pattern.compile("token-sha256: *[\"']?([0-9a-fA-F]{64})");

    @ParentCommand
    QuorumCommand quorum;

    @Option(
            names = "--from",
            paramLabel = "PATH",
            required = true,
            description = "A member's data directory, a backup, or a directory of backups. - is standard input.")
    Path from;

    @Option(names = "--history", paramLabel = "ID", description = "Of a directory of backups. Default: the newest.")
    @Nullable
    String history;

    @Option(
            names = "--host",
            paramLabel = "HOST",
            split = ",",
            description = "New hosts, one for each node. Default: the addresses in client.yaml.")
    @Nullable
    List<String> hosts;

    @Option(
            names = "--shared-host",
            paramLabel = "HOST",
            split = ",",
            description = "A name that leads to any node. Default: those in a former node's certificate.")
    List<String> sharedHosts = List.of();

    @Option(names = "--nodes", paramLabel = "N", description = "Instead of --host: 1, 3, 5 or 7 nodes on this machine.")
    @Nullable
    Integer nodes;

    @Option(names = "--base-port", paramLabel = "PORT", description = "Default: that of the first node in client.yaml.")
    @Nullable
    Integer basePort;

    @Option(names = "--leave-replication", description = "Recover a region as a quorum without other regions.")
    boolean leaveReplication;

    @Option(
            names = "--skip-lease-wait",
            description = "The former leaders and workers have stopped: do not wait for their leases.")
    boolean skipLeaseWait;

    @Option(names = "--no-start", description = "Start no node.")
    boolean noStart;

    @Option(names = "--wait", paramLabel = "SECONDS", description = "As in quorum up. Default: ${DEFAULT-VALUE}.")
    int waitSeconds = 120;

    @Option(names = "--reason", paramLabel = "TEXT", description = "Why, for the audit history.")
    String reason = "";

    @Option(names = "--dry-run", description = "Show what would be kept and lost, and change nothing.")
    boolean dryRun;

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation.")
    boolean yes;

    @Override
    public Integer call() throws IOException {
        MeantQuorum meant = quorum.meantHere();
        meant.tell(quorum.streams());
        Layout layout = Layout.of(meant.directory());
        ClientContext former = formerContext(layout);
        ClientContext context = withEndpoints(former, members(former.endpoints()));
        if (!yes && !dryRun && !quorum.streams().inTerminal()) {
            // This fails, and does so before any node is stopped.
            confirm(context);
        }
        try (QuorumLock lock = QuorumLock.take(layout)) {
            requireLost(layout, former);
            Path scratch = layout.directory().resolve(".recovering");
            QuorumFiles.delete(scratch);
            SecretFiles.createDirectories(scratch);
            try {
                recover(layout, context, scratch);
            } finally {
                QuorumFiles.delete(scratch);
            }
        }
        return dryRun ? 0 : start(layout, context);
    }

    /** The quorum's client.yaml; if that is lost too, one for its first administrator and without nodes. */
    private static ClientContext formerContext(Layout layout) throws IOException {
        for (String file : List.of("ca.pem", "ca.key", "raft-ca.pem", "raft-ca.key")) {
            if (!Files.exists(layout.tls(file))) {
                throw RegistryException.of(
                        ErrorCode.PRECONDITION_FAILED,
                        layout.tls(file) + " does not exist",
                        "Name with --data the directory that quorum init or quorum up has made. Without its CAs, make a"
                                + " new quorum and use: omnirelay mesh snapshot restore.");
            }
        }
        if (Files.exists(layout.clientYaml())) {
            return ClientContext.load(layout.clientYaml());
        }
        String clusterId = QuorumAuthority.CLIENTS
                .quorumId(RecoveredFiles.certificate(layout.tls("ca.pem")))
                .orElseThrow(() -> RegistryException.of(
                        ErrorCode.PRECONDITION_FAILED,
                        "neither client.yaml nor the name of the CA in " + layout.directory() + " gives the cluster id",
                        "Put a copy of client.yaml there."));
        return new ClientContext(
                "local",
                clusterId,
                List.of(),
                layout.tls("ca.pem"),
                layout.tls("admin.pem"),
                layout.tls("admin.key"),
                null);
    }

    private static ClientContext withEndpoints(ClientContext context, List<Endpoint> endpoints) {
        return new ClientContext(
                context.name(),
                context.clusterId(),
                endpoints,
                context.ca(),
                context.certificate(),
                context.key(),
                context.tokenFile(),
                context.transport());
    }

    private List<Endpoint> members(List<Endpoint> former) {
        if (hosts != null && nodes != null) {
            throw RegistryException.of(
                    ErrorCode.INVALID_REQUEST, "--nodes does not go with --host", "Give one of them.");
        }
        int formerPort = former.isEmpty()
                ? UpCommand.BASE_PORT_DEFAULT
                : former.getFirst().httpsPort();
        int port = Objects.requireNonNullElse(basePort, formerPort);
        InitCommand.check(Objects.requireNonNullElse(hosts, List.of("localhost")), sharedHosts, port);
        List<NodeSpec> specs;
        if (hosts != null) {
            specs = NodeSpec.onHosts(hosts, port);
        } else if (nodes != null || former.isEmpty()) {
            int count = Objects.requireNonNullElse(nodes, UpCommand.NODES_DEFAULT);
            UpCommand.check(count, port);
            specs = NodeSpec.plan(count, port);
        } else {
            specs = former.stream()
                    .map(each -> new NodeSpec(each.node(), each.host(), each.httpsPort() - formerPort + port))
                    .toList();
        }
        return specs.stream().map(NodeSpec::endpoint).toList();
    }

    private void requireLost(Layout layout, ClientContext former) {
        if (former.endpoints().isEmpty()) {
            return;
        }
        try (Session session = quorum.session(layout)) {
            List<QuorumView.Seen> seen =
                    MemberPoll.askNamed(session.client(), ASK_LIMIT).nodes();
            long answering = seen.stream().filter(node -> node.status() != null).count();
            if (answering > seen.size() / 2 || seen.stream().anyMatch(QuorumView.Seen::ready)) {
                throw RegistryException.of(
                        ErrorCode.PRECONDITION_FAILED,
                        "the quorum has not lost its majority: " + answering + " of " + seen.size() + " nodes answer",
                        "A member without its data recovers by itself, and omnirelay mesh snapshot restore undoes a bad"
                                + " change. To replace this quorum anyway, stop its nodes first.");
            }
        }
    }

    private void recover(Layout layout, ClientContext context, Path scratch) throws IOException {
        Streams streams = quorum.streams();
        Path survivor = Stream.of(from, from.resolve("data"))
                .filter(directory -> Files.exists(directory.resolve("identity")))
                .map(directory -> directory.toAbsolutePath().normalize())
                .findFirst()
                .orElse(null);
        List<String> warnings = new ArrayList<>(otherData(layout, survivor));
        RecoveryTask.Builder task = RecoveryTask.newBuilder()
                .setClusterId(context.clusterId())
                .setReason(reason)
                .setDryRun(dryRun);
        if (survivor == null) {
            readBackup(layout, scratch, task, warnings);
        } else {
            task.setSurvivor(survivor.toString());
        }
        RecoveredFiles files = new RecoveredFiles(layout, new Layout(scratch.resolve("new")), context, survivor);
        task.getFinishBuilder()
                .setCertificatesFrom(
                        Timestamps.fromMillis(files.prepare(sharedHosts).toEpochMilli()))
                .setLeaveReplication(leaveReplication)
                .setSkipLeaseWait(skipLeaseWait);
        for (Endpoint member : context.endpoints()) {
            task.addDirectories(files.data(member.node()).toString())
                    .getFinishBuilder()
                    .addMembers(member.node());
        }
        if (!dryRun) {
            stopNodes(layout);
        }
        RecoveryReport report = RecoveryProcess.run(task.build(), scratch, streams.environment());
        warnings.addAll(files.warnings());
        RecoveryNotice.print(from, context.endpoints(), report, warnings, streams.out());
        if (dryRun) {
            streams.out().println("This was a dry run: nothing was changed.");
            return;
        }
        if (!yes) {
            confirm(context);
        }
        Path aside = layout.directory().resolve("before-recovery-" + System.currentTimeMillis());
        files.install(aside);
        streams.out()
                .println("Recovered the quorum." + (Files.exists(aside) ? " Its former files are in " + aside : ""));
    }

    private void confirm(ClientContext context) {
        Confirmation.require("recover", context.name(), quorum.streams());
    }

    private static List<String> otherData(Layout layout, @Nullable Path survivor) throws IOException {
        NodeMarks marks = new NodeMarks(layout);
        List<String> others = marks.nodes().stream()
                .filter(node -> marks.hasData(node) && !marks.isRemoved(node))
                .filter(node ->
                        survivor == null || !MeantQuorum.isSame(layout.identity(node), survivor.resolve("identity")))
                .toList();
        return others.isEmpty()
                ? List.of()
                : List.of("There are also data of " + String.join(", ", others) + ", which may be newer; compare with"
                        + " --dry-run. If a majority has its data, omnirelay quorum up starts it and loses nothing.");
    }

    private void readBackup(Layout layout, Path scratch, RecoveryTask.Builder task, List<String> warnings)
            throws IOException {
        Streams streams = quorum.streams();
        try (BackupFolder folder = BackupFolder.open(from, streams.in())) {
            RestorePoint point = new PointChoice(
                            folder,
                            history,
                            task.getClusterId(),
                            note -> streams.err().println(Visible.line(note)))
                    .newest();
            if (!point.clusterId().equals(task.getClusterId())) {
                throw RegistryException.of(
                        ErrorCode.PRECONDITION_FAILED,
                        "the backup is of cluster " + point.clusterId() + ", but " + layout.directory() + " is of "
                                + task.getClusterId(),
                        "Name that cluster's directory with --data, or use: omnirelay mesh snapshot restore.");
            }
            point.check();
            String access = Files.exists(layout.accessYaml()) ? Files.readString(layout.accessYaml()) : "";
            List<String> hashes = TOKEN_HASH
                    .matcher(access)
                    .results()
                    .map(hash -> hash.group(1).toLowerCase(Locale.ROOT))
                    .toList();
            Path parts = scratch.resolve("backup");
            long lost = RecoveryInput.write(point, hashes, parts);
            if (lost > 0) {
                warnings.add("The backup has no hash for " + lost + " of its tokens. They must be issued again.");
            }
            task.setBackupParts(parts.toString())
                    .getFinishBuilder()
                    .setCounters(point.file().header().getCounters());
        }
    }

    private void stopNodes(Layout layout) throws IOException {
        for (String node : new NodeMarks(layout).nodes()) {
            NodeProcess process = new NodeProcess(layout, node);
            process.find()
                    .ifPresent(
                            running -> quorum.streams().out().println(node + " " + process.stop(running, STOP_GRACE)));
            if (process.isHeld()) {
                throw RegistryException.of(
                        ErrorCode.PRECONDITION_FAILED, node + " is still running", "Stop it, and repeat the command.");
            }
        }
    }

    private int start(Layout layout, ClientContext context) throws IOException {
        List<String> elsewhere = context.endpoints().stream()
                .filter(member -> noStart || !Ports.isHere(member.host()))
                .map(Endpoint::node)
                .toList();
        if (!elsewhere.isEmpty()) {
            quorum.streams()
                    .out()
                    .println(
                            "Start " + String.join(", ", elsewhere) + ": on this machine with " + quorum.up(layout)
                                    + "; on another, after replacing the node's whole directory there, including data/, with the new one.");
            return 0;
        }
        quorum.data = layout.directory();
        UpCommand up = new UpCommand();
        up.quorum = quorum;
        up.detach = true;
        up.waitSeconds = waitSeconds;
        return up.call();
    }
}
