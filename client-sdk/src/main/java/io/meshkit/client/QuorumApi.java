package io.meshkit.client;

import io.meshkit.client.internal.threads.Blocking;
import io.meshkit.v1.CreateSnapshotRequest;
import io.meshkit.v1.CreateSnapshotResponse;
import io.meshkit.v1.GetCapacityRequest;
import io.meshkit.v1.GetCapacityResponse;
import io.meshkit.v1.GetQuorumStatusRequest;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.QuorumServiceGrpc;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Inspects and administers the quorum, which is the registry's own Raft cluster: its status, members, leader and
 * snapshots. Obtain it from {@link MeshKitClient#quorum()}.
 */
public class QuorumApi extends QuorumMethods {

    /** Constructor for test fakes. Any method that the subclass does not override fails. */
    protected QuorumApi() {
        this(TestFakes.CLIENT);
    }

    QuorumApi(MeshKitClient client) {
        super(client);
    }

    /** Returns the quorum's status as the given node sees it. The call is not retried. */
    public GetQuorumStatusResponse status(String node, Duration deadline) {
        return Blocking.await(statusAsync(node, deadline));
    }

    public CompletableFuture<GetQuorumStatusResponse> statusAsync(String node, Duration deadline) {
        return client.callAsync(
                QuorumServiceGrpc.getGetQuorumStatusMethod(),
                GetQuorumStatusRequest.getDefaultInstance(),
                new CallSettings(deadline, node, false));
    }

    /** Returns the usage and limits of the given node. The call is not retried. */
    public GetCapacityResponse capacity(String node, Duration deadline) {
        return Blocking.await(capacityAsync(node, deadline));
    }

    public CompletableFuture<GetCapacityResponse> capacityAsync(String node, Duration deadline) {
        return client.callAsync(
                QuorumServiceGrpc.getGetCapacityMethod(),
                GetCapacityRequest.getDefaultInstance(),
                new CallSettings(deadline, node, false));
    }

    /** Takes a Raft snapshot on the given node. */
    public CreateSnapshotResponse createSnapshot(String node) {
        return Blocking.await(createSnapshotAsync(node));
    }

    public CompletableFuture<CreateSnapshotResponse> createSnapshotAsync(String node) {
        return client.callAsync(
                QuorumServiceGrpc.getCreateSnapshotMethod(),
                CreateSnapshotRequest.getDefaultInstance(),
                client.settings().withNode(node));
    }
}
