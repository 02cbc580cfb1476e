package io.omnirelay.cli.quorum;

import io.meshkit.client.ClientContext;
import io.meshkit.v1.AccessServiceGrpc;
import io.meshkit.v1.Binding;
import io.meshkit.v1.FailoverEpoch;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.RegionState;
import io.meshkit.v1.ReplicationScope;
import io.omnirelay.cli.common.LocalRegions;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.installation.Installation;
import io.omnirelay.cli.ops.members.MemberPoll;
import io.omnirelay.cli.ops.members.QuorumView;
import io.omnirelay.cli.ops.regions.RegionJoining;
import io.omnirelay.cli.ops.regions.ReplicationStatuses;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.quorum.files.Layout;
import io.omnirelay.cli.quorum.files.QuorumFiles;
import io.omnirelay.cli.quorum.files.QuorumLock;
import io.omnirelay.cli.quorum.process.LocalNode;
import io.omnirelay.cli.quorum.process.Startup;
import io.omnirelay.pki.SecretFiles;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Implements {@code quorum up --regions}: starts one local quorum per region and waits until all are ready. On the
 * first start, it also sets up replication, with the first region as the primary.
 */
final class RegionsUp {
    private static final MutationOptions AUDIT_OPTIONS =
            MutationOptions.newBuilder().setReason("quorum up --regions").build();

    private final UpCommand up;
    private final QuorumCommand quorum;
    private final LocalRegions regions;
    private final Streams streams;
    private final Format format;
    private final PrintStream out;
    private final Duration timeout;
    private final Map<String, List<LocalNode>> nodes = new LinkedHashMap<>();
    private final List<QuorumLock> locks = new ArrayList<>();

    RegionsUp(UpCommand up, LocalRegions regions) {
        this.up = up;
        this.quorum = up.quorum;
        this.regions = regions;
        this.streams = quorum.streams();
        this.format = quorum.global().format();
        this.out = createReport(Layout.of(regions.directory())).messageStream();
        this.timeout = Duration.ofSeconds(up.waitSeconds);
    }

    /** Starts the regions, and returns the exit code. */
    int run() throws IOException {
        // Replication is set up only if this marker is missing, so that a restart keeps the operator's later changes.
        Path joinedMarker = regions.directory().resolve(".joined");
        int exitCode;
        try (QuorumLock lock = QuorumLock.acquire(Layout.of(regions.directory()))) {
            if (!Files.exists(joinedMarker)) {
                RegionFiles.createMissing(regions, out);
            }
            launch();
            exitCode = awaitQuorums();
            if (exitCode == 0) {
                if (!Files.exists(joinedMarker)) {
                    setUpReplication();
                    SecretFiles.write(joinedMarker, "");
                }
                printReady();
            }
        } finally {
            for (QuorumLock lock : locks) {
                lock.close();
            }
        }
        if (!up.detach) {
            streams.flush();
            Startup.awaitExit(nodes.values().stream().flatMap(List::stream).toList(), out);
        }
        return exitCode;
    }

    /** Starts the nodes of all regions without waiting, so that they start in parallel. */
    private void launch() throws IOException {
        for (var region : RegionFiles.existingLayouts(regions).entrySet()) {
            Layout layout = region.getValue();
            locks.add(QuorumLock.acquire(layout));
            List<LocalNode> localNodes = LocalNode.requireLocal(
                    layout, ClientContext.load(layout.clientYaml()).endpoints());
            nodes.put(region.getKey(), localNodes);
            if (!up.detach) {
                Startup.stopWithThisProcess(localNodes);
            }
            // Makes these regions the default for later commands. This comes before starting the nodes, so that `quorum
            // down` finds them even if this command is interrupted.
            quorum.rememberAsDefault(layout);
            if (localNodes.stream().noneMatch(LocalNode::isRunning)) {
                for (LocalNode node : localNodes) {
                    // No node runs yet, so there is no member status to pass.
                    node.startIfMissing(QuorumView.EMPTY, Installation.ofProcess(), streams.environment());
                }
            }
        }
    }

    private int awaitQuorums() throws IOException {
        int exitCode = 0;
        Map<String, QuorumView> views = new LinkedHashMap<>();
        for (var region : nodes.entrySet()) {
            Layout layout = Layout.of(regions, region.getKey());
            List<String> names = region.getValue().stream().map(LocalNode::node).toList();
            try (Session session = quorum.session(layout);
                    MemberPoll poll = new MemberPoll(session.client(), session::connect, names)) {
                Startup.Result result =
                        new Startup(region.getValue(), poll, streams).run(Installation.ofProcess(), timeout);
                // Marks on disk which nodes have served, and makes these regions the default for later commands.
                up.recordOutcome(layout, result.outcome());
                views.put(region.getKey(), result.view());
                if (!result.outcome().isComplete()) {
                    out.println("Region " + region.getKey() + " is not ready.");
                    exitCode = Math.max(exitCode, createReport(layout).printFailure(result.outcome(), timeout));
                }
            }
        }
        if (format != Format.TABLE) {
            StatusView.print(views, format, streams);
        }
        return exitCode;
    }

    private UpReport createReport(Layout layout) {
        return UpReport.ofExistingQuorum(layout, quorum.upCommandText(Layout.of(regions.directory())), format, streams);
    }

    private void setUpReplication() {
        String primaryName = regions.names().getFirst();
        try (Session primary = quorum.session(Layout.of(regions, primaryName))) {
            RegionJoining joining = new RegionJoining(primary, streams);
            if (ReplicationStatuses.status(primary).getOwn().getRegion().isEmpty()) {
                joining.start(primaryName, ReplicationScope.getDefaultInstance(), AUDIT_OPTIONS);
            }
            // Grants each region's administrator access before the followers copy the primary's records, so that every
            // region's client.yaml works in all regions.
            regions.names().forEach(name -> grantAdministrator(primary, name));
            for (String name : regions.names().subList(1, regions.names().size())) {
                try (Session follower = quorum.session(Layout.of(regions, name))) {
                    joining.addWithoutReplacing(name, follower, AUDIT_OPTIONS);
                    joining.awaitContact(name, follower, timeout);
                }
            }
        }
    }

    private void grantAdministrator(Session primary, String name) {
        String quorumId = ClientContext.load(regions.clientYaml(name)).clusterId();
        primary.call(
                AccessServiceGrpc.getGrantAccessMethod(),
                GrantAccessRequest.newBuilder()
                        .setOptions(AUDIT_OPTIONS)
                        .setBinding(Binding.newBuilder()
                                .setId("admin." + name)
                                .setPrincipal(QuorumFiles.administratorSpiffeId(quorumId))
                                .setRole("mesh.admin"))
                        .build());
    }

    private void printReady() throws IOException {
        Map<String, RegionRole> roles = new LinkedHashMap<>();
        FailoverEpoch newestEpoch = FailoverEpoch.getDefaultInstance();
        for (String name : nodes.keySet()) {
            try (Session session = quorum.session(Layout.of(regions, name))) {
                RegionState regionState = ReplicationStatuses.status(session).getOwn();
                roles.put(name, regionState.getRole());
                FailoverEpoch epoch = ReplicationStatuses.currentEpoch(regionState.getReplication());
                newestEpoch = epoch.getEpoch() > newestEpoch.getEpoch() ? epoch : newestEpoch;
            }
        }
        String primary = newestEpoch.getRegion();
        // Rewrites the top-level client.yaml to point to the primary, the region with the newest failover epoch.
        regions.pointAt(primary);
        out.println("The regions " + String.join(", ", nodes.keySet()) + " are ready"
                + (primary.isEmpty() ? "" : "; " + primary + " is the primary") + ". Next, for example:");
        out.println("  omnirelay mesh replication status");
        out.println("  omnirelay mesh import samples/lakehouse-mesh.yaml");
        roles.forEach((name, role) -> {
            if (role == RegionRole.REGION_ROLE_INVALIDATED) {
                out.println("  omnirelay mesh replication rejoin " + name);
            } else if (role == RegionRole.REGION_ROLE_FOLLOWER) {
                out.println("  omnirelay mesh clusters promote " + name + " --reason drill --ticket CHG-1");
            }
        });
        out.println("  omnirelay quorum down");
    }
}
