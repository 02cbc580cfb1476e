package io.omnirelay.cli.quorum;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.CallSettings;
import io.meshkit.client.ClientContext;
import io.meshkit.client.Endpoint;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.TransportMode;
import io.meshkit.v1.CheckSettingsRequest;
import io.meshkit.v1.CheckSettingsResponse;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.GetReplicationStatusResponse;
import io.meshkit.v1.ListRebalanceStatusRequest;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.RebalanceServiceGrpc;
import io.meshkit.v1.SettingsServiceGrpc;
import io.meshkit.v1.WhoAmIRequest;
import io.omnirelay.cli.common.CallerRights;
import io.omnirelay.cli.common.ContextResolver;
import io.omnirelay.cli.common.CurrentMembers;
import io.omnirelay.cli.common.GlobalOptions;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.context.VersionCommand;
import io.omnirelay.cli.doctor.AddressChecks;
import io.omnirelay.cli.doctor.CapacityChecks;
import io.omnirelay.cli.doctor.CertificateFiles;
import io.omnirelay.cli.doctor.DoctorCheck;
import io.omnirelay.cli.doctor.DoctorReport;
import io.omnirelay.cli.doctor.ExpiryChecks;
import io.omnirelay.cli.doctor.FailoverChecks;
import io.omnirelay.cli.doctor.Finding;
import io.omnirelay.cli.doctor.Finding.Result;
import io.omnirelay.cli.doctor.IsolationChecks;
import io.omnirelay.cli.doctor.IssuerChecks;
import io.omnirelay.cli.doctor.JavaChecks;
import io.omnirelay.cli.doctor.ShardChecks;
import io.omnirelay.cli.ops.CommandHint;
import io.omnirelay.cli.ops.members.Addresses;
import io.omnirelay.cli.ops.members.LostMembers;
import io.omnirelay.cli.ops.members.MemberPoll;
import io.omnirelay.cli.ops.members.QuorumView;
import io.omnirelay.cli.ops.members.QuorumView.NodeStatus;
import io.omnirelay.cli.ops.regions.ReplicationStatuses;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Json;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.quorum.files.Layout;
import io.omnirelay.cli.quorum.files.NodeMarks;
import io.omnirelay.cli.quorum.files.QuorumFiles;
import io.omnirelay.cli.quorum.process.LocalChecks;
import io.omnirelay.cli.quorum.process.UnresponsiveNodes;
import io.omnirelay.transport.internal.formats.Mapping;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code omnirelay doctor}: runs the health checks of a quorum and of this machine, and prints the findings with
 * suggested fixes.
 */
@Command(
        name = "doctor",
        description = {
            "Checks the health of a quorum and of this machine, and suggests fixes. It changes nothing.",
            "Works without a quorum, too: then it checks the machine, and the configuration that is there."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:Nothing is wrong with what this credential and this machine can check.",
            "1:At least one check needs attention, or has failed to run.",
            "9:The quorum is unavailable."
        })
@IgnoredOptions({"--consistency", "--node"})
public final class DoctorCommand implements Callable<Integer> {
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(3);
    private static final int EXIT_WARNING = 1;

    @Mixin
    GlobalOptions global = new GlobalOptions();

    @Option(names = "--data", paramLabel = "DIR", description = "Directory of a quorum, or of a node, on this machine.")
    @Nullable
    Path data;

    private final Streams streams;
    private final List<Finding> findings = new ArrayList<>();
    private List<Endpoint> endpoints = List.of();
    private List<String> respondingNodes = List.of();
    private List<String> nodesOfThisVersion = List.of();

    public DoctorCommand(Streams streams) {
        this.streams = streams;
    }

    @Override
    public Integer call() throws IOException {
        QuorumCommand quorum = new QuorumCommand(streams);
        quorum.global = global;
        quorum.dataDirectory = data;
        ContextResolver resolver = quorum.resolveContext();
        Layout layout = Layout.of(resolver.directory());
        boolean isServing = true;
        if (Files.exists(resolver.clientYaml())) {
            try (Session session = quorum.session()) {
                isServing = checkQuorum(session, quorum, layout);
                checkClientCertificates(resolver);
                checkThisMachine(layout, node -> askForSettings(session, node));
            }
        } else {
            if (data == null && resolver.source() != ContextResolver.Source.DEFAULT) {
                // A client.yaml was selected explicitly but is missing, so this throws.
                var unused = resolver.requireReadable();
            }
            findings.add(DoctorCheck.MAJORITY.unknown(
                    "quorum",
                    QuorumFiles.exist(layout) || !new NodeMarks(layout).nodes().isEmpty()
                            ? "no member can be queried without a client.yaml: run this command where you administer"
                                    + " the quorum"
                            : "no quorum exists in " + layout.directory() + " yet"));
            checkThisMachine(layout, _ -> Optional.empty());
        }
        print(isServing);
        if (!isServing) {
            return ErrorCode.NO_QUORUM.exitCode();
        }
        return findings.stream().anyMatch(Finding::isWarning) ? EXIT_WARNING : 0;
    }

    private void checkThisMachine(Layout layout, Function<String, Optional<CheckSettingsResponse>> askRunningNode)
            throws IOException {
        findings.add(JavaChecks.checkThisCommand());
        LocalChecks localChecks = new LocalChecks(layout, streams.environment(), askRunningNode);
        findings.addAll(localChecks.check(endpoints));
        // A member that runs from a copy of its files is not found as a process, but it is the one that has its ports.
        findings.removeIf(
                finding -> finding.check() == DoctorCheck.PORTS && respondingNodes.contains(finding.subject()));
        // If several nodes run on this machine, drop their passing (WELL) disk findings, because the local checks
        // report on the same disk in more detail.
        findings.removeIf(finding -> finding.check() == DoctorCheck.DISK_ROOM
                && finding.result() == Result.WELL
                && localChecks.nodes().size() > 1
                && localChecks.nodes().contains(finding.subject()));
    }

    /** Returns a node's check of its own configuration, or empty if the installed server has to check it instead. */
    private Optional<CheckSettingsResponse> askForSettings(Session session, String node) {
        // During an upgrade, the question is whether the installed version accepts the configuration.
        if (!nodesOfThisVersion.contains(node)) {
            return Optional.empty();
        }
        var method = SettingsServiceGrpc.getCheckSettingsMethod();
        MeshKitClient client = session.client();
        CallSettings settings = session.settings().withNode(node).withRetries(false);
        try {
            // A denied call would be recorded in the audit history.
            CallerRights rights = new CallerRights(
                    client.call(QuorumServiceGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance(), settings));
            return rights.mayCallForAllRecords(method)
                    ? Optional.of(client.call(method, CheckSettingsRequest.getDefaultInstance(), settings))
                    : Optional.empty();
        } catch (RegistryException e) {
            return Optional.empty();
        }
    }

    /** Checks the members and the replicated state, and returns false if the quorum is known to be unavailable. */
    private boolean checkQuorum(Session session, QuorumCommand quorum, Layout layout) {
        // Polls all members, and adds an explanation for each one that does not respond.
        QuorumView polled = new UnresponsiveNodes(layout, quorum.upCommandText(layout))
                .explain(MemberPoll.once(session, global.timeout()));
        QuorumView view = BalancedView.of(polled, session.client());
        endpoints = Stream.concat(
                        session.client().endpoints().stream()
                                .filter(endpoint -> !view.removed().contains(endpoint.node())),
                        view.nodes().stream()
                                .filter(nodeStatus -> !nodeStatus.isConfigured())
                                .flatMap(nodeStatus -> view.member(nodeStatus.node()).stream())
                                .map(Addresses::endpointOf))
                .toList();
        respondingNodes = polled.nodes().stream()
                .filter(nodeStatus -> nodeStatus.error() == null || nodeStatus.isForbidden())
                .map(NodeStatus::node)
                .toList();
        nodesOfThisVersion = polled.nodes().stream()
                .filter(nodeStatus -> nodeStatus.status() instanceof GetQuorumStatusResponse status
                        && status.getVersion().equals(VersionCommand.VERSION))
                .map(NodeStatus::node)
                .toList();
        Optional<ErrorDetail> refusal = view.refusal();
        if (refusal.isPresent()) {
            checkWithoutStatus(session, view, refusal.get());
            return true;
        }
        long readyCount = view.nodes().stream().filter(NodeStatus::ready).count();
        long unseenCount =
                view.nodes().stream().filter(NodeStatus::isOnlySeenByLeader).count();
        String observation = readyCount + " of " + view.nodes().size() + " members are ready, "
                + (unseenCount == 0 ? "" : unseenCount + " more are up, ") + view.describeLeader();
        findings.add(
                view.hasMajority()
                        ? DoctorCheck.MAJORITY.ok("quorum", observation)
                        : LostMembers.of(view)
                                .lostMajorityWarning()
                                .orElse(DoctorCheck.MAJORITY.warning(
                                        "quorum", observation, "Start the members that are down.")));
        for (NodeStatus nodeStatus : view.nodes()) {
            if (nodeStatus.error() != null) {
                findings.add(unresponsiveWarning(nodeStatus, nodeStatus.error()));
            } else if (nodeStatus.isOnlySeenByLeader()) {
                findings.add(DoctorCheck.MEMBER.unknown(
                        nodeStatus.node(),
                        "the member responds to the leader, but its own address cannot be reached from here"));
            } else if (!nodeStatus.ready() && !nodeStatus.isCorrupted() && view.hasMajority()) {
                findings.add(DoctorCheck.MEMBER
                        .warning(
                                nodeStatus.node(),
                                "the member is running, but is not ready to serve",
                                "Check its log for the cause. To wait until it is ready, run")
                        .withCommand(quorum.upCommandText(layout)));
            }
        }
        findings.addAll(view.findings());
        view.nodes().stream()
                .map(NodeStatus::status)
                .flatMap(status -> status == null ? Stream.empty() : status.getWarningsList().stream())
                .distinct()
                .forEach(warning -> findings.add((view.isRestoring() ? DoctorCheck.RESTORE : DoctorCheck.ACCESS)
                        .warning("quorum", warning, "")));
        checkHttp3(session);
        List<Endpoint> members = view.members().isEmpty() ? List.of() : CurrentMembers.fetch(session.client());
        AddressChecks.checkContext(session.context().endpoints(), members).ifPresent(findings::add);
        if (view.isServing()) {
            run(DoctorCheck.REPLICATION, () -> checkReplication(session, members));
            run(
                    DoctorCheck.CAPACITY,
                    () -> CapacityChecks.check(session.client().quorum().capacity()));
            run(DoctorCheck.ISSUER, () -> IssuerChecks.check(CaCommand.list(session)));
            run(DoctorCheck.ISOLATION, () -> IsolationChecks.check(session.client()));
            run(DoctorCheck.FAILOVER, () -> FailoverChecks.check(session));
            run(
                    DoctorCheck.EXPIRY,
                    () -> List.of(ExpiryChecks.check(session.client().leases().summary())));
            run(DoctorCheck.SHARDS, () -> checkShards(session));
        }
        return view.isServing();
    }

    /** Checks what an application's credential can see: whether the members are reachable and accept it. */
    private void checkWithoutStatus(Session session, QuorumView view, ErrorDetail refusal) {
        findings.add(DoctorCheck.MAJORITY.unknown("quorum", refusal.getMessage()));
        for (NodeStatus nodeStatus : view.nodes()) {
            if (nodeStatus.error() != null && !nodeStatus.isForbidden()) {
                findings.add(unresponsiveWarning(nodeStatus, nodeStatus.error()));
            }
        }
        checkHttp3(session);
    }

    private void run(DoctorCheck check, Supplier<List<Finding>> results) {
        findings.addAll(check.run(results));
    }

    private static List<Finding> checkReplication(Session session, List<Endpoint> members) {
        GetReplicationStatusResponse status = ReplicationStatuses.status(session);
        String region = status.getOwn().getRegion();
        if (region.isEmpty()) {
            return List.of();
        }
        List<Finding> results = new ArrayList<>();
        status.getOwn().getReplication().getRegionsList().stream()
                .filter(candidate -> candidate.getName().equals(region))
                .forEach(ownRegion ->
                        AddressChecks.checkRegion(ownRegion, members).ifPresent(results::add));
        List<CommandHint> warnings = ReplicationStatuses.warnings(status);
        warnings.forEach(warning -> results.add(DoctorCheck.REPLICATION
                .warning(region, warning.onOneLine(), "Check the state of all regions")
                .withCommand("omnirelay mesh replication status")));
        if (warnings.isEmpty()) {
            results.add(DoctorCheck.REPLICATION.ok(region, "all regions answer, and follow the primary"));
        }
        return results;
    }

    private static List<Finding> checkShards(Session session) {
        return ShardChecks.check(
                session.call(
                                RebalanceServiceGrpc.getListRebalanceStatusMethod(),
                                ListRebalanceStatusRequest.getDefaultInstance())
                        .getStatusesList(),
                session.clock()::nowMs);
    }

    private static Finding unresponsiveWarning(NodeStatus nodeStatus, ErrorDetail error) {
        CommandHint hint =
                Objects.requireNonNullElse(nodeStatus.localHint(), CommandHint.ofServerText(error.getHint()));
        return DoctorCheck.MEMBER
                .warning(nodeStatus.node(), error.getMessage(), hint.text())
                .withCommand(hint.command());
    }

    private void checkHttp3(Session session) {
        try (MeshKitClient client = session.clientWithTransport(TransportMode.HTTP3)) {
            for (Endpoint endpoint : client.endpoints()) {
                if (endpoint.httpsPort() == 0 || !respondingNodes.contains(endpoint.node())) {
                    findings.add(DoctorCheck.UDP.unknown(
                            endpoint.node(), "the member is unreachable over TCP too, or has no HTTPS port"));
                    continue;
                }
                try {
                    var unused = client.call(
                            QuorumServiceGrpc.getWhoAmIMethod(),
                            WhoAmIRequest.getDefaultInstance(),
                            new CallSettings(QUERY_TIMEOUT, endpoint.node(), false));
                    findings.add(DoctorCheck.UDP.ok(endpoint.node(), "it answers by HTTP/3"));
                } catch (RegistryException e) {
                    findings.add(DoctorCheck.UDP
                            .warning(
                                    endpoint.node(),
                                    "the member is reachable from here over TCP, but not over HTTP/3 (UDP)",
                                    "Allow UDP traffic to port " + endpoint.httpsPort()
                                            + ". If that is not possible, configure clients to use HTTP/2")
                            .withCommand("OMNIRELAY_TRANSPORT=http2"));
                }
            }
        }
    }

    /** Checks the expiry of the client certificate in client.yaml, and of the CAs that it trusts. */
    private void checkClientCertificates(ContextResolver resolver) {
        ClientContext context = ClientContext.load(resolver.clientYaml());
        if (context.certificate() != null) {
            findings.addAll(CertificateFiles.checkLeafCertificate(
                    resolver.clientYaml().toString(),
                    "the client certificate",
                    context.certificate(),
                    context.tokenFile() == null
                            ? "Request a new credential from an administrator."
                            : "Remove certificate and key from client.yaml; its token is sufficient."));
        }
        boolean hasCaFinding = findings.stream().anyMatch(finding -> finding.check() == DoctorCheck.AUTHORITY);
        if (context.ca() != null && !hasCaFinding) {
            findings.addAll(CertificateFiles.checkAuthorities(context.ca()));
        }
    }

    private void print(boolean isServing) {
        Format format = global.format();
        if (format == Format.TABLE) {
            DoctorReport.print(findings, streams.out());
            return;
        }
        boolean isHealthy = isServing && findings.stream().noneMatch(Finding::isWarning);
        Mapping json =
                Mapping.of("well", isHealthy).with("serves", isServing).with("findings", DoctorReport.toJson(findings));
        streams.out().print(Json.format(format, json));
    }
}
