package io.omnirelay.cli.quorum;

import com.google.protobuf.util.Timestamps;
import io.meshkit.api.RegistryException;
import io.meshkit.client.ClientContext;
import io.meshkit.client.Endpoint;
import io.meshkit.v1.AuthorityRecord;
import io.meshkit.v1.RecoveryReport;
import io.meshkit.v1.RecoveryTask;
import io.meshkit.v1.RenewalCheck;
import io.omnirelay.cli.common.ContextResolver;
import io.omnirelay.cli.common.Hosts;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.installation.Installation;
import io.omnirelay.cli.output.Confirmation;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.quorum.files.Layout;
import io.omnirelay.cli.quorum.files.NodeMarks;
import io.omnirelay.cli.quorum.files.NodeSpec;
import io.omnirelay.cli.quorum.files.OffSiteReminder;
import io.omnirelay.cli.quorum.files.Ports;
import io.omnirelay.cli.quorum.files.QuorumFiles;
import io.omnirelay.cli.quorum.files.QuorumLock;
import io.omnirelay.cli.quorum.files.RecoveredFiles;
import io.omnirelay.cli.quorum.files.RecoverySource;
import io.omnirelay.cli.quorum.process.NodeProcess;
import io.omnirelay.cli.quorum.process.RecoveryProcess;
import io.omnirelay.pki.CertificateRequest;
import io.omnirelay.pki.QuorumAuthority;
import io.omnirelay.pki.SecretFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay quorum recover}: disaster recovery after the loss of a Raft majority
 * (docs/adr/disaster-recovery.md). It builds the data and files of new nodes in a scratch directory, from a
 * <em>source</em>: a surviving member's data or a backup. After confirmation, it swaps them into the quorum's directory
 * and starts the local nodes.
 *
 * <p>The source may be older than the last CA rotation or the last renewals of workload (application) certificates. The
 * command therefore compares the local CA keys with the CAs that surviving members report, and {@code --lost-renewals}
 * selects which certificates that the source lacks are accepted.
 */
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
            "machine are started; copy the directories of the others to their hosts.",
            "",
            "--dry-run also works while the quorum runs. It exits with 0 if the recovery would succeed."
        })
@IgnoredOptions({"--timeout", "--consistency", "--node", "--json", "--output"})
@SuppressWarnings("NullAway.Init") // The parent and the source are set by picocli.
final class RecoverCommand implements Callable<Integer> {
    private static final Duration STOP_GRACE = Duration.ofSeconds(10);

    @ParentCommand
    QuorumCommand quorum;

    @Option(
            names = "--from",
            paramLabel = "PATH",
            required = true,
            description = "A member's data directory, a backup, or a directory of backups. - is standard input.")
    Path from;

    @Option(
            names = "--history",
            paramLabel = "ID",
            description = "The backup to use from a directory of backups. Default: the newest.")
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
            description = "A name that resolves to any node. Default: those in a former node's certificate.")
    List<String> sharedHosts = List.of();

    @Option(names = "--nodes", paramLabel = "N", description = "Instead of --host: 1, 3, 5 or 7 nodes on this machine.")
    @Nullable
    Integer nodes;

    @Option(
            names = "--base-port",
            paramLabel = "PORT",
            description = "Base port of the new nodes. Default: that of the first node in client.yaml.")
    @Nullable
    Integer basePort;

    @Option(
            names = "--rejoin",
            description =
                    "Recover a region as a follower. It serves no clients until it has caught up with the primary.")
    boolean rejoin;

    @Option(
            names = "--leave-replication",
            description =
                    "Recover a region as an independent quorum, which accepts writes and grants locks on its own.")
    boolean leaveReplication;

    @Option(
            names = "--skip-lease-wait",
            description = "The former leaders and workers have stopped: do not wait for their leases.")
    boolean skipLeaseWait;

    @Option(
            names = "--restore-purged",
            description = "Use the backup even if a later one shows that its content was purged.")
    boolean restorePurged;

    @Option(
            names = "--lost-renewals",
            paramLabel = "WHICH",
            description = "The workload certificates to accept that were renewed after the source: verified (default),"
                    + " none, or all, which relies on the workload CA's key alone.")
    String lostRenewals = "verified";

    @Option(names = "--strict", description = "Fail if a credential in the recovered data might stop working.")
    boolean strict;

    @Option(names = "--no-start", description = "Start no node.")
    boolean noStart;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            description = "How long to wait until all nodes are ready. Default: ${DEFAULT-VALUE}.")
    int waitSeconds = 120;

    @Option(names = "--reason", paramLabel = "TEXT", description = "Why, for the audit history.")
    String reason = "";

    @Option(names = "--dry-run", description = "Check the source and the keys, and change nothing.")
    boolean dryRun;

    @Option(
            names = {"-y", "--yes"},
            description = "Do not prompt for confirmation.")
    boolean yes;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (rejoin && leaveReplication) {
            throw RegistryException.invalid(
                    "--rejoin cannot be combined with --leave-replication",
                    "Specify --rejoin, unless all other regions are lost.");
        }
        Installation.ofProcess().requireServer();
        ContextResolver resolver = quorum.resolveLocalContext();
        resolver.noteImplicitSelection(quorum.streams());
        Layout layout = Layout.of(resolver.directory());
        ClientContext previous = formerContext(layout);
        ClientContext context = previous.withEndpoints(planMembers(previous.endpoints()));
        RenewalCheck.Accept renewalPolicy = parseRenewalPolicy();
        if (dryRun) {
            runDryRun(layout, previous, context, renewalPolicy);
            return 0;
        }
        if (!yes && !quorum.streams().inTerminal()) {
            // Without a terminal the confirmation throws, so fail now, before any work is done.
            confirm(context);
        }
        try (QuorumLock lock = QuorumLock.acquire(layout)) {
            List<AuthorityRecord> reportedCas = queryRunningMembers(layout, previous);
            Path scratch = layout.directory().resolve(".recovering");
            QuorumFiles.delete(scratch);
            SecretFiles.createDirectories(scratch);
            try {
                recover(layout, context, openSource(layout, context, scratch, reportedCas, renewalPolicy), scratch);
            } finally {
                QuorumFiles.delete(scratch);
            }
        }
        int exitCode = start(layout, context);
        if (rejoin) {
            quorum.streams()
                    .out()
                    .println("The region serves clients once it follows the primary. Check that with:\n"
                            + "  omnirelay mesh replication status --context " + layout.directory());
        }
        return exitCode;
    }

    private RenewalCheck.Accept parseRenewalPolicy() {
        return switch (lostRenewals) {
            case "verified" -> RenewalCheck.Accept.ACCEPT_VERIFIED;
            case "all" -> RenewalCheck.Accept.ACCEPT_ALL;
            case "none" -> RenewalCheck.Accept.ACCEPT_UNSPECIFIED;
            default ->
                throw RegistryException.invalid(
                        "--lost-renewals: '" + lostRenewals + "' is not a valid value",
                        "Specify verified, none or all.");
        };
    }

    /** Does the dry run, in a temporary directory because the quorum's directory may be read-only. */
    private void runDryRun(
            Layout layout, ClientContext previous, ClientContext context, RenewalCheck.Accept renewalPolicy)
            throws IOException, InterruptedException {
        List<AuthorityRecord> reportedCas = queryRunningMembers(layout, previous);
        String parent = quorum.streams().environment().getOrDefault("TMPDIR", System.getProperty("java.io.tmpdir"));
        Path scratch = Files.createTempDirectory(Path.of(parent).toAbsolutePath(), "omnirelay-recovery-");
        try {
            RecoverySource source = openSource(layout, context, scratch, reportedCas, renewalPolicy);
            printNotice(source, context, build(source, layout, context, scratch.resolve("first"), true));
        } finally {
            QuorumFiles.delete(scratch);
        }
        quorum.streams()
                .out()
                .println((reportedCas.isEmpty()
                                ? "No member has answered, so the keys could not be checked against CA"
                                        + " rotations that are newer than the recovery source."
                                : "The keys match the CAs of the running members.")
                        + "\nThe recovery would succeed. This was a dry run: nothing was changed.");
    }

    /** Loads the quorum's client.yaml or, if it is lost too, builds one for the administrator without endpoints. */
    private static ClientContext formerContext(Layout layout) throws IOException {
        for (String file : List.of("ca.pem", "ca.key", "raft-ca.pem", "raft-ca.key")) {
            if (!Files.exists(layout.tls(file))) {
                throw RegistryException.precondition(
                        "recovery needs the quorum's CA files, but " + layout.tls(file) + " does not exist",
                        "Set --data to the directory that quorum init or quorum up created. If the CA files are lost,"
                                + " create a new quorum and run: omnirelay mesh backup restore DIR");
            }
        }
        if (Files.exists(layout.clientYaml())) {
            return ClientContext.load(layout.clientYaml());
        }
        String clusterId = QuorumAuthority.CLIENTS
                .quorumId(RecoveredFiles.certificate(layout.tls("ca.pem")))
                .orElseThrow(() -> RegistryException.precondition(
                        "cannot determine the quorum's cluster ID: " + layout.clientYaml()
                                + " does not exist, and the CA certificate does not contain the ID",
                        "Copy the quorum's client.yaml to " + layout.directory()));
        return new ClientContext(
                "local",
                clusterId,
                List.of(),
                layout.tls("ca.pem"),
                layout.tls("admin.pem"),
                layout.tls("admin.key"),
                null);
    }

    private List<Endpoint> planMembers(List<Endpoint> previousEndpoints) {
        if (hosts != null && nodes != null) {
            throw RegistryException.invalid("--nodes cannot be combined with --host", "Specify one of them.");
        }
        int previousPort = previousEndpoints.isEmpty()
                ? UpCommand.BASE_PORT_DEFAULT
                : previousEndpoints.getFirst().httpsPort();
        int port = Objects.requireNonNullElse(basePort, previousPort);
        // Validates the hosts and the port as `quorum init` does.
        InitCommand.check(Objects.requireNonNullElse(hosts, List.of("localhost")), sharedHosts, port);
        List<NodeSpec> specs;
        if (hosts != null) {
            specs = NodeSpec.onHosts(Hosts.canonical(hosts), port);
        } else if (nodes != null || previousEndpoints.isEmpty()) {
            int count = Objects.requireNonNullElse(nodes, UpCommand.NODES_DEFAULT);
            UpCommand.validateSizeAndPort(count, port);
            specs = NodeSpec.onLoopback(count, port);
        } else {
            specs = previousEndpoints.stream()
                    .map(endpoint ->
                            new NodeSpec(endpoint.node(), endpoint.host(), endpoint.httpsPort() - previousPort + port))
                    .toList();
        }
        // If the number of members is unchanged, they keep their names.
        return IntStream.range(0, specs.size())
                .mapToObj(i -> new NodeSpec(
                                specs.size() == previousEndpoints.size()
                                        ? previousEndpoints.get(i).node()
                                        : specs.get(i).node(),
                                specs.get(i).host(),
                                specs.get(i).httpsPort())
                        .endpoint())
                .toList();
    }

    /** Returns the CAs that the surviving members report. Except in a dry run, fails if they are still a majority. */
    private List<AuthorityRecord> queryRunningMembers(Layout layout, ClientContext previous)
            throws InterruptedException {
        if (previous.endpoints().isEmpty()) {
            return List.of();
        }
        try (Session session = quorum.session(layout)) {
            RunningMembers running = new RunningMembers(session.client(), previous);
            if (dryRun) {
                // Throws if no member responds and one fails authentication, which means that the local keys are
                // outdated.
                running.requireCurrentKeys();
            } else {
                running.requireMajorityLost();
            }
            return running.authorities(quorum.streams());
        }
    }

    private RecoverySource openSource(
            Layout layout,
            ClientContext context,
            Path scratch,
            List<AuthorityRecord> reportedCas,
            RenewalCheck.Accept renewalPolicy)
            throws IOException {
        RecoverySource source;
        try (RecoveryProgress progress = new RecoveryProgress(quorum.streams(), () -> "verifying the source")) {
            source = RecoverySource.open(
                    from,
                    history,
                    restorePurged,
                    layout,
                    context.clusterId(),
                    scratch,
                    quorum.streams().in(),
                    progress::println);
        }
        RecoveryTask.Builder task = source.task().toBuilder().addAllRecordedAuthorities(reportedCas);
        task.getRenewalsBuilder().setAccept(renewalPolicy);
        task.getBeginBuilder()
                .setLeaveReplication(leaveReplication)
                .setRejoinQuorumId(rejoin ? context.clusterId() : "");
        return new RecoverySource(task.build(), source.survivor(), source.warnings(), source.problems());
    }

    private void printNotice(RecoverySource source, ClientContext context, RecoveryBuild recoveryBuild) {
        RecoveryNotice notice = new RecoveryNotice(
                source,
                recoveryBuild.report(),
                recoveryBuild.trust(),
                recoveryBuild.files().hasRegionLink());
        notice.print(
                from,
                context.endpoints(),
                recoveryBuild.files().warnings(),
                quorum.streams().out());
        if (strict && !notice.problems().isEmpty()) {
            throw RegistryException.precondition(
                    "cannot recover with --strict, because some credentials might stop working. "
                            + String.join(" ", notice.problems()),
                    "Fix these problems, or omit --strict.");
        }
    }

    private void recover(Layout layout, ClientContext context, RecoverySource source, Path scratch) throws IOException {
        Streams streams = quorum.streams();
        // Local nodes are stopped only after the confirmation. If any still run, the first build is only a preview for
        // the operator, and a second build follows once they have stopped.
        boolean isPreview = !runningNodes(layout).isEmpty();
        RecoveryBuild recoveryBuild = build(source, layout, context, scratch.resolve("first"), isPreview);
        printNotice(source, context, recoveryBuild);
        if (!yes) {
            confirm(context);
        }
        if (isPreview) {
            QuorumFiles.delete(scratch.resolve("first"));
            stopNodes(layout);
            recoveryBuild = build(source, layout, context, scratch.resolve("second"), false);
        }
        Path oldFilesDirectory = layout.directory().resolve("before-recovery-" + System.currentTimeMillis());
        recoveryBuild.files().install(oldFilesDirectory);
        streams.out()
                .println("Recovered the quorum up to revision "
                        + recoveryBuild.report().getLastRevision()
                        + ". Revisions, fencing tokens and epochs continue at "
                        + recoveryBuild.report().getFirstRevision() + ".");
        if (Files.exists(oldFilesDirectory)) {
            streams.out().println("The former files are in " + oldFilesDirectory);
        }
        // Reminds the operator to update the off-site copy of the keys and to save a new backup.
        streams.out().println(OffSiteReminder.changedAndBackupNeeded(layout));
    }

    /** The new nodes' files before they are installed, with the reports on their data and their CAs. */
    private record RecoveryBuild(RecoveredFiles files, RecoveryReport report, RecoveredFiles.TrustSummary trust) {}

    private RecoveryBuild build(
            RecoverySource source, Layout layout, ClientContext context, Path workDirectory, boolean isPreview)
            throws IOException {
        RecoveredFiles files =
                new RecoveredFiles(layout, new Layout(workDirectory.resolve("new")), context, source.survivor());
        RecoveryTask.Builder task = source.task().toBuilder()
                .setReason(reason)
                .setDryRun(isPreview)
                .addAllFoundAuthorities(files.foundAuthorities());
        // The new members' certificates are created below and are backdated, so none is valid before this time.
        Instant certificatesFrom = Instant.now().minus(CertificateRequest.BEGINS_BEFORE);
        task.getBeginBuilder()
                .setCertificatesFrom(Timestamps.fromSeconds(certificatesFrom.getEpochSecond()))
                .setSkipLeaseWait(skipLeaseWait);
        for (Endpoint member : context.endpoints()) {
            task.addDirectories(files.createDataPath(member.node()).toString())
                    .getBeginBuilder()
                    .addMembers(member.node());
        }
        // Runs the server's recovery tool in a child JVM, which builds the new data directories.
        RecoveryReport report;
        try (RecoveryProgress progress =
                new RecoveryProgress(quorum.streams(), () -> RecoveryProcess.currentStep(workDirectory))) {
            report = RecoveryProcess.run(
                    task.build(), workDirectory, quorum.streams().environment());
        }
        // prepare() creates the nodes' other files, such as certificates, and fails if the local CA keys are outdated.
        return new RecoveryBuild(
                files, report, files.prepare(Hosts.canonical(sharedHosts), report.getAuthoritiesList()));
    }

    private void confirm(ClientContext context) {
        Confirmation.require("recover", context.name(), quorum.streams());
    }

    private static List<NodeProcess> runningNodes(Layout layout) throws IOException {
        return new NodeMarks(layout)
                .nodes().stream()
                        .map(node -> new NodeProcess(layout, node))
                        .filter(process -> process.find().isPresent() || process.isDataLocked())
                        .toList();
    }

    private void stopNodes(Layout layout) throws IOException {
        for (NodeProcess process : runningNodes(layout)) {
            String node = process.node();
            process.find()
                    .ifPresent(running -> quorum.streams()
                            .out()
                            .println(process.stop(running, STOP_GRACE).describe(node, STOP_GRACE)));
            if (process.isDataLocked()) {
                throw RegistryException.precondition(
                        "cannot recover while " + node + " is still running",
                        "This command could not stop it. Stop its service or container, and repeat the command.");
            }
        }
    }

    private int start(Layout layout, ClientContext context) throws IOException {
        List<String> manuallyStartedNodes = context.endpoints().stream()
                .filter(member -> noStart || !Ports.isLocalHost(member.host()))
                .map(Endpoint::node)
                .toList();
        if (!manuallyStartedNodes.isEmpty()) {
            quorum.streams()
                    .out()
                    .println("Start " + String.join(", ", manuallyStartedNodes) + ". On this machine, run: "
                            + quorum.upCommandText(layout)
                            + "\nFor another host, first copy access.yaml, tls/ca.pem, tls/raft-ca.pem and the"
                            + " node's whole directory, including data/, over the files there.");
            return 0;
        }
        quorum.dataDirectory = layout.directory();
        UpCommand up = new UpCommand();
        up.quorum = quorum;
        up.detach = true;
        up.waitSeconds = waitSeconds;
        return up.call();
    }
}
