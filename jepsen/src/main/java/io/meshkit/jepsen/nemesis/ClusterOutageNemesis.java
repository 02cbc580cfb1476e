package io.meshkit.jepsen.nemesis;

import io.meshkit.client.CallSettings;
import io.meshkit.jepsen.workload.StandbyWorkload;
import io.meshkit.process.ConditionPoller;
import io.meshkit.v1.ClusterServiceGrpc;
import io.meshkit.v1.ClusterState;
import io.meshkit.v1.GetClusterRequest;
import io.meshkit.v1.GetClusterResponse;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.UpdatePeerRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Stops the keep-alives of the active cluster of the {@link StandbyWorkload}. The evidence that this took effect is that
 * the standby has become active. The fault lasts until then, because a new leader waits before it fails a cluster over.
 */
record ClusterOutageNemesis() implements Nemesis {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final CallSettings SETTINGS = CallSettings.DEFAULT.withDeadline(TIMEOUT);
    private static final long POLL_INTERVAL_MS = 200;

    @Override
    public String name() {
        return "cluster-outage";
    }

    @Override
    public List<String> requiredWorkloads() {
        return List.of(StandbyWorkload.NAME);
    }

    @Override
    public boolean isHealedLast() {
        return true;
    }

    @Override
    public Injection inject(FaultContext context) {
        setLabels(context, Map.of(StandbyWorkload.SILENT_LABEL, "true"));
        return new Injection(StandbyWorkload.MAIN, () -> {
            boolean failedOver =
                    ConditionPoller.await(TIMEOUT.toMillis(), POLL_INTERVAL_MS, () -> isStandbyActive(context));
            setLabels(context, Map.of());
            return Evidence.of("the standby is active", failedOver ? 1 : 0);
        });
    }

    private static boolean isStandbyActive(FaultContext context) {
        GetClusterRequest request =
                GetClusterRequest.newBuilder().setId(StandbyWorkload.STANDBY).build();
        GetClusterResponse response =
                context.cluster().adminClient().call(ClusterServiceGrpc.getGetClusterMethod(), request, SETTINGS);
        return response.getCluster().getState() == ClusterState.CLUSTER_STATE_ACTIVE;
    }

    private static void setLabels(FaultContext context, Map<String, String> labels) {
        UpdatePeerRequest.Builder request = UpdatePeerRequest.newBuilder();
        request.getPeerBuilder().setId(StandbyWorkload.MAIN).getMetaBuilder().putAllLabels(labels);
        request.getUpdateMaskBuilder().addPaths("meta.labels");
        context.cluster().adminClient().call(PeerServiceGrpc.getUpdatePeerMethod(), request.build(), SETTINGS);
    }
}
