package io.omnirelay.cli.quorum;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.meshkit.api.RegistryException;
import io.meshkit.client.CallSettings;
import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.GetCapacityRequest;
import io.meshkit.v1.GetCapacityResponse;
import io.meshkit.v1.GetLeaseSummaryRequest;
import io.meshkit.v1.GetLeaseSummaryResponse;
import io.meshkit.v1.LeaseServiceGrpc;
import io.meshkit.v1.QuorumServiceGrpc;
import io.omnirelay.cli.ops.members.MemberPoll;
import io.omnirelay.cli.ops.members.QuorumView;
import io.omnirelay.cli.ops.members.QuorumView.NodeStatus;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * The data for one refresh of {@code omnirelay top}: the status and usage of each node, and the lease counts.
 *
 * @param capacity the usage by node, without nodes that did not respond or refused the call
 * @param leases the leader's lease summary; null if unavailable
 * @param atNanos the {@link System#nanoTime} at which the sample was taken
 */
record TopSample(
        QuorumView view,
        Map<String, GetCapacityResponse> capacity,
        @Nullable GetLeaseSummaryResponse leases,
        long atNanos) {

    static TopSample take(MemberPoll poll, MeshKitClient client, Duration timeout) {
        long atNanos = System.nanoTime();
        QuorumView view = poll.poll(timeout).requireAccess();
        Map<String, GetCapacityResponse> capacity = new TreeMap<>();
        for (NodeStatus nodeStatus : view.nodes()) {
            if (nodeStatus.status() != null && nodeStatus.isConfigured()) {
                GetCapacityResponse response = callOrNull(
                        client,
                        QuorumServiceGrpc.getGetCapacityMethod(),
                        GetCapacityRequest.getDefaultInstance(),
                        new CallSettings(timeout, nodeStatus.node(), false));
                if (response != null) {
                    capacity.put(nodeStatus.node(), response);
                }
            }
        }
        GetLeaseSummaryResponse leases = view.ready()
                ? callOrNull(
                        client,
                        LeaseServiceGrpc.getGetLeaseSummaryMethod(),
                        GetLeaseSummaryRequest.getDefaultInstance(),
                        CallSettings.DEFAULT.withDeadline(timeout))
                : null;
        return new TopSample(view, capacity, leases, atNanos);
    }

    private static <Q extends Message, R extends Message> @Nullable R callOrNull(
            MeshKitClient client, MethodDescriptor<Q, R> method, Q request, CallSettings settings) {
        try {
            return client.callAsync(method, request, settings).join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof RegistryException) {
                return null;
            }
            throw e;
        }
    }

    /** Returns the newest revision that any node has applied. */
    long revision() {
        return view.nodes().stream()
                .mapToLong(nodeStatus ->
                        nodeStatus.status() == null ? 0 : nodeStatus.status().getRevision())
                .max()
                .orElse(0);
    }

    /** Returns the revisions per second since the earlier sample. */
    double changesPerSecond(TopSample earlier) {
        double seconds = (atNanos - earlier.atNanos) / 1e9;
        return earlier.revision() == 0 || seconds <= 0 ? 0 : (revision() - earlier.revision()) / seconds;
    }
}
