package io.meshkit.jepsen.sim;

import com.google.protobuf.FieldMask;
import com.google.protobuf.Message;
import com.google.protobuf.util.Durations;
import io.meshkit.jepsen.sim.Step.ClusterEvent;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.ClusterState;
import io.meshkit.v1.Command;
import io.meshkit.v1.CreateClusterRequest;
import io.meshkit.v1.FailoverMode;
import io.meshkit.v1.FailoverPolicy;
import io.meshkit.v1.LeavePeerRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.UpdateClusterRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** The simulation's steps and commands for three clusters that are each other's failover targets. Each has one peer. */
final class FailoverScenarios {
    static final int UNHEALTHY_FOR_MS = 10_000;
    static final int COOLDOWN_MS = 60_000;

    private static final List<String> CLUSTERS = List.of("c0", "c1", "c2");
    private static final Step SETTLE = new Step.Run(32);

    private FailoverScenarios() {}

    /** Creates the clusters with healthy peers. The first is active. */
    static List<Step> setUp() {
        List<Step> steps = new ArrayList<>();
        for (int cluster = 0; cluster < CLUSTERS.size(); cluster++) {
            steps.add(new Step.ChangeCluster(cluster, 0, ClusterEvent.CREATE));
            steps.add(new Step.ChangeCluster(cluster, 0, ClusterEvent.PEER_UP));
            steps.add(SETTLE);
        }
        return steps;
    }

    /** Returns a few changes with long pauses. Some are still in flight when the leader checks the clusters. */
    static List<Step> next(Random random) {
        ClusterEvent[] events = {ClusterEvent.PEER_DOWN, ClusterEvent.PEER_UP, ClusterEvent.READY};
        List<Step> steps = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            steps.add(new Step.ChangeCluster(
                    random.nextInt(CLUSTERS.size()),
                    random.nextInt(ScheduleGenerator.NODES),
                    events[random.nextInt(events.length)]));
            if (random.nextBoolean()) {
                steps.add(SETTLE);
            }
            steps.add(new Step.Tick(1 + random.nextInt(2 * UNHEALTHY_FOR_MS)));
            steps.add(SETTLE);
        }
        return steps;
    }

    static Command command(Step.ChangeCluster step, String requestId) {
        String id = CLUSTERS.get(Math.floorMod(step.cluster(), CLUSTERS.size()));
        MutationOptions options =
                MutationOptions.newBuilder().setChangeTicket("sim").build();
        Message request = switch (step.event()) {
            case CREATE ->
                CreateClusterRequest.newBuilder()
                        .setOptions(options)
                        .setCluster(cluster(id))
                        .build();
            case PEER_UP ->
                RegisterPeerRequest.newBuilder()
                        .setPeer(Peer.newBuilder().setId(id).setClusterId(id))
                        .setLeaseTtl(Durations.fromHours(24))
                        .build();
            case PEER_DOWN -> LeavePeerRequest.newBuilder().setId(id).build();
            case READY ->
                UpdateClusterRequest.newBuilder()
                        .setOptions(options)
                        .setCluster(cluster(id))
                        .setUpdateMask(FieldMask.newBuilder().addPaths("ready"))
                        .build();
        };
        return SimRequests.command(request, requestId);
    }

    private static Cluster.Builder cluster(String id) {
        return Cluster.newBuilder()
                .setId(id)
                .setRegion("sim")
                .addOwners("sim")
                .setReady(true)
                .setState(
                        id.equals(CLUSTERS.getFirst())
                                ? ClusterState.CLUSTER_STATE_ACTIVE
                                : ClusterState.CLUSTER_STATE_PASSIVE)
                .setFailoverPolicy(FailoverPolicy.newBuilder()
                        .setMode(FailoverMode.FAILOVER_MODE_AUTOMATIC)
                        .addAllTargets(CLUSTERS.stream()
                                .filter(other -> !other.equals(id))
                                .toList())
                        .setUnhealthyFor(Durations.fromMillis(UNHEALTHY_FOR_MS))
                        .setCooldown(Durations.fromMillis(COOLDOWN_MS)));
    }
}
