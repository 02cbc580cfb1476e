package io.omnirelay.cli.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.Durations;
import io.meshkit.storage.DurableFiles;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.ClusterState;
import io.meshkit.v1.CordonPeerRequest;
import io.meshkit.v1.DemoteClusterRequest;
import io.meshkit.v1.LeavePeerRequest;
import io.meshkit.v1.ListClustersRequest;
import io.meshkit.v1.ListClustersResponse;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.ListPeersResponse;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerAdminState;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.PromoteClusterRequest;
import io.meshkit.v1.RegisterPeerRequest;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.DomainRegistry;
import io.omnirelay.cli.FakeRegistry;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;

/** A set converges, whatever processes and operators do between its applies, and undoes none of it. */
class ApplySetProperties {
    private static final int COMMITS = 4;
    private static final MutationOptions INCIDENT =
            MutationOptions.newBuilder().setReason("r").setChangeTicket("t").build();

    @Property(seed = "1", tries = 6, shrinking = ShrinkingMode.OFF)
    void afterAnApply_diffIsEmpty_andASecondApplyWritesNothing(@ForAll long seed) throws Exception {
        Random random = new Random(seed);
        Path directory = Files.createTempDirectory("apply-set");
        try (DomainRegistry registry = new DomainRegistry(directory)) {
            for (int commit = 0; commit < COMMITS; commit++) {
                String files = files(random);
                Cli cli = registry.cli(directory).reading(files.getBytes(StandardCharsets.UTF_8));
                List<Object> running = runningState(registry);
                List<String> cordoned = peerIds(registry, PeerAdminState.PEER_ADMIN_STATE_CORDONED);
                run(cli, "apply");
                assertThat(runningState(registry)).as(files).containsAll(running);
                assertThat(peerIds(registry, PeerAdminState.PEER_ADMIN_STATE_ACTIVE))
                        .as(files)
                        .noneMatch(cordoned::contains);

                for (int i = 0; i < 3; i++) {
                    disturb(registry, random);
                }

                int earlierCalls = registry.server().calls().size();
                assertThat(run(cli, "diff")).as(files).doesNotContainPattern("(?m)^[-+~]");
                run(cli, "apply");
                assertThat(registry.server().calls().stream().skip(earlierCalls).map(FakeRegistry.Call::method))
                        .as(files)
                        .allMatch(method -> method.matches("(Get|List|WhoAmI).*"));
            }
        } finally {
            DurableFiles.deleteTree(directory);
        }
    }

    private static String run(Cli cli, String verb) {
        Cli.Result result = cli.run("mesh", verb, "--set", "team", "--prune", "-f", "-");
        assertThat(result.exitCode()).as("%s: %s", verb, result).isZero();
        return result.out();
    }

    private static String files(Random random) {
        return ApplyFixture.HEAD
                + "clusters:\n"
                + "  - {id: eu, region: r, owners: [o], state: active, priority: " + random.nextInt(3) + "}\n"
                + "  - {id: us, region: r, owners: [o], state: passive, ready: true}\n"
                + some(random, "peers", "id: p-%d, clusterId: eu, adminState: active, zone: z%d")
                + some(random, "shards", "namespace: n, shardId: s-%d, status: active, capacityHint: %d")
                + some(random, "config", "name: c-%d, document: {a: {k%d: 1}}")
                + some(random, "quotas", "namespace: q-%d, shardsMax: %d")
                + some(random, "rebalancePolicies", "namespace: r-%d, inFlightMax: %d")
                + some(random, "services", "name: s-%d, retries: %d");
    }

    /** Returns a list with some of three records. The format takes a record's number and a random value. */
    private static String some(Random random, String list, String format) {
        return IntStream.range(0, 3)
                .filter(number -> random.nextInt(3) > 0)
                .mapToObj(number -> "{" + format.formatted(number, random.nextInt(3)) + "}")
                .collect(Collectors.joining(", ", list + ": [", "]\n"));
    }

    private static void disturb(DomainRegistry registry, Random random) {
        List<Peer> peers = peers(registry);
        Peer peer = peers.isEmpty() ? null : peers.get(random.nextInt(peers.size()));
        int action = random.nextInt(4);
        if (action == 0) {
            boolean isEuActive = clusters(registry).getFirst().getState() == ClusterState.CLUSTER_STATE_ACTIVE;
            registry.answer(PromoteClusterRequest.newBuilder()
                    .setId(isEuActive ? "us" : "eu")
                    .setOptions(INCIDENT)
                    .build());
            registry.answer(DemoteClusterRequest.newBuilder()
                    .setId(isEuActive ? "eu" : "us")
                    .setOptions(INCIDENT)
                    .build());
        } else if (action == 1 || peer == null) {
            // As the SDK does, a process that takes over a record keeps its labels.
            Peer.Builder process = peer != null && random.nextBoolean()
                    ? peer.toBuilder()
                    : Peer.newBuilder().setId("p-" + random.nextInt(5));
            registry.answer(RegisterPeerRequest.newBuilder()
                    .setPeer(process.setZone("own"))
                    .setLeaseTtl(Durations.fromSeconds(600))
                    .setReplace(true)
                    .build());
        } else if (action == 2) {
            registry.answer(CordonPeerRequest.newBuilder().setId(peer.getId()).build());
        } else {
            registry.answer(LeavePeerRequest.newBuilder().setId(peer.getId()).build());
        }
    }

    /** Returns what an apply must leave as it is. */
    private static List<Object> runningState(DomainRegistry registry) {
        List<Object> state = new ArrayList<>();
        clusters(registry).forEach(cluster -> state.add(cluster.getId() + " " + cluster.getState()));
        peers(registry).stream()
                .filter(peer -> peer.hasLease() || peer.getStatus() == PeerStatus.PEER_STATUS_LEFT)
                .forEach(state::add);
        return state;
    }

    private static List<String> peerIds(DomainRegistry registry, PeerAdminState state) {
        return peers(registry).stream()
                .filter(peer -> peer.getAdminState() == state)
                .map(Peer::getId)
                .toList();
    }

    private static List<Peer> peers(DomainRegistry registry) {
        return ((ListPeersResponse) registry.answer(ListPeersRequest.getDefaultInstance())).getPeersList();
    }

    private static List<Cluster> clusters(DomainRegistry registry) {
        return ((ListClustersResponse) registry.answer(ListClustersRequest.getDefaultInstance())).getClustersList();
    }
}
