package io.meshkit.jepsen.workload;

import com.google.gson.JsonArray;
import com.google.protobuf.util.Durations;
import io.meshkit.jepsen.client.NodeClient;
import io.meshkit.jepsen.generator.Op;
import io.meshkit.jepsen.history.EventType;
import io.meshkit.v1.AuditServiceGrpc;
import io.meshkit.v1.ClusterServiceGrpc;
import io.meshkit.v1.ClusterState;
import io.meshkit.v1.CreateClusterRequest;
import io.meshkit.v1.FailoverMode;
import io.meshkit.v1.GetPeerRequest;
import io.meshkit.v1.GetPeerResponse;
import io.meshkit.v1.KeepAliveRequest;
import io.meshkit.v1.LeaseServiceGrpc;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.ListClustersRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.RegisterPeerRequest;
import java.util.List;

/**
 * The fault-test workload for automatic failover. An active cluster and its standby each have one peer, and name each
 * other as failover targets. Clients keep both peers alive, and read which clusters are active. While the active
 * cluster's peer has the label {@link #SILENT_LABEL}, they leave it out, so that its lease expires.
 */
public final class StandbyWorkload implements Workload {
    public static final String NAME = "standby";

    /** The id of the cluster that is active at first, and of its peer. */
    public static final String MAIN = "main";

    /** The id of the other cluster, and of its peer. */
    public static final String STANDBY = "standby";

    public static final String SILENT_LABEL = "silent";

    private static final long LEASE_TTL_MS = 3_000;
    private static final long UNHEALTHY_FOR_MS = 5_000;

    private long operationCount;

    StandbyWorkload() {}

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public void setUp(NodeClient client) {
        createCluster(client, STANDBY, ClusterState.CLUSTER_STATE_PASSIVE, MAIN);
        createCluster(client, MAIN, ClusterState.CLUSTER_STATE_ACTIVE, STANDBY);
        for (String id : List.of(MAIN, STANDBY)) {
            SetupCalls.call(
                    client,
                    PeerServiceGrpc.getRegisterPeerMethod(),
                    registration(id).build());
        }
    }

    private static void createCluster(NodeClient client, String id, ClusterState state, String target) {
        CreateClusterRequest.Builder request = CreateClusterRequest.newBuilder();
        request.getOptionsBuilder().setChangeTicket("jepsen");
        request.getClusterBuilder()
                .setId(id)
                .setRegion(id)
                .addOwners("jepsen")
                .setState(state)
                .setReady(true)
                .getFailoverPolicyBuilder()
                .setMode(FailoverMode.FAILOVER_MODE_AUTOMATIC)
                .addTargets(target)
                .setUnhealthyFor(Durations.fromMillis(UNHEALTHY_FOR_MS));
        SetupCalls.call(client, ClusterServiceGrpc.getCreateClusterMethod(), request.build());
    }

    private static RegisterPeerRequest.Builder registration(String id) {
        return RegisterPeerRequest.newBuilder()
                .setPeer(Peer.newBuilder().setId(id).setClusterId(id))
                .setLeaseTtl(Durations.fromMillis(LEASE_TTL_MS));
    }

    @Override
    public Op next(int thread, long process) {
        return new Op(operationCount++ % 2 == 0 ? "clusters-keepalive" : "clusters-read", null);
    }

    /** Keep-alives count as read-only, because the checker does not depend on their effect. */
    @Override
    public boolean isReadOnly(Op op) {
        return true;
    }

    @Override
    public Completion execute(Op op, NodeClient client) {
        JsonArray value = new JsonArray();
        switch (op.f()) {
            case "clusters-keepalive" -> {
                // The standby is renewed only after the main cluster, so it never outlives that by accident.
                for (String id : List.of(MAIN, STANDBY)) {
                    if (keepAlive(client, id)) {
                        value.add(id);
                    }
                }
            }
            case "clusters-read" ->
                client.call(
                                ClusterServiceGrpc.getListClustersMethod(),
                                ListClustersRequest.newBuilder()
                                        .addStates(ClusterState.CLUSTER_STATE_ACTIVE)
                                        .build())
                        .getClustersList()
                        .forEach(cluster -> value.add(cluster.getId()));
            case "clusters-audit" ->
                client.call(
                                AuditServiceGrpc.getListAuditMethod(),
                                ListAuditRequest.newBuilder()
                                        .setKind("cluster")
                                        .setName(MAIN)
                                        .setVerb("FailOverCluster")
                                        .build())
                        .getEntriesList()
                        .forEach(entry -> value.add("revision " + entry.getRevision() + " by " + entry.getActor() + ": "
                                + entry.getReason()));
            default -> throw new IllegalArgumentException("unknown operation: " + op);
        }
        return new Completion(EventType.OK, value);
    }

    /** Renews the peer's lease, or registers it again if that has ended. Returns false if the peer is to be silent. */
    private static boolean keepAlive(NodeClient client, String id) {
        GetPeerResponse response = client.call(
                PeerServiceGrpc.getGetPeerMethod(),
                GetPeerRequest.newBuilder().setId(id).build());
        Peer peer = response.getPeer();
        if (peer.getMeta().containsLabels(SILENT_LABEL)) {
            return false;
        }
        if (peer.hasLease()) {
            client.call(
                    LeaseServiceGrpc.getKeepAliveMethod(),
                    KeepAliveRequest.newBuilder()
                            .addIds(peer.getLease().getId())
                            .build());
        } else {
            client.call(
                    PeerServiceGrpc.getRegisterPeerMethod(),
                    registration(id)
                            .setOptions(MutationOptions.newBuilder().setIfMatch(response.getEtag()))
                            .build());
        }
        return true;
    }

    @Override
    public List<Op> finalReads() {
        return List.of(new Op("clusters-read", null), new Op("clusters-audit", null));
    }
}
