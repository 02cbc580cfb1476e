package io.meshkit.bench.run.everyday;

import com.google.protobuf.Any;
import io.envoyproxy.envoy.config.endpoint.v3.ClusterLoadAssignment;
import io.envoyproxy.envoy.config.endpoint.v3.LocalityLbEndpoints;
import io.envoyproxy.envoy.service.discovery.v3.AggregatedDiscoveryServiceGrpc;
import io.envoyproxy.envoy.service.discovery.v3.DiscoveryRequest;
import io.envoyproxy.envoy.service.discovery.v3.DiscoveryResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.meshkit.bench.run.quorum.TargetNode;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.process.ConditionPoller;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.ToIntFunction;

/** Opens an xDS stream on a new connection, as a starting Envoy does, and waits for its first resources. */
final class NewStream {
    private static final String CLUSTER_TYPE_URL = "type.googleapis.com/envoy.config.cluster.v3.Cluster";
    private static final String ENDPOINT_TYPE_URL =
            "type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment";
    private static final long TIMEOUT_SECONDS = 120;

    private NewStream() {}

    /** Connects once without a request, so that loading this process's gRPC classes is not part of a measurement. */
    static void warmUp(TargetNode node) throws IOException, InterruptedException {
        ManagedChannel channel = node.connect();
        try {
            if (!ConditionPoller.await(
                    TIMEOUT_SECONDS * 1_000, 20, () -> channel.getState(true) == ConnectivityState.READY)) {
                throw new IOException("failed to connect to " + node.endpoint());
            }
        } finally {
            channel.shutdownNow();
        }
    }

    /** Waits for a response with at least {@code countMin} clusters, and returns their number. */
    static int awaitClusters(TargetNode node, int countMin) throws IOException, InterruptedException {
        return await(node, CLUSTER_TYPE_URL, List.of(), countMin, resource -> 1);
    }

    /** Waits until the cluster has at least {@code countMin} endpoints, and returns their number. */
    static int awaitEndpoints(TargetNode node, String cluster, int countMin) throws IOException, InterruptedException {
        return await(
                node,
                ENDPOINT_TYPE_URL,
                List.of(cluster),
                countMin,
                resource ->
                        Bytes.parse(
                                        ClusterLoadAssignment.parser(),
                                        resource.getValue().toByteArray())
                                .getEndpointsList()
                                .stream()
                                .mapToInt(LocalityLbEndpoints::getLbEndpointsCount)
                                .sum());
    }

    private static int await(
            TargetNode node, String typeUrl, List<String> names, int countMin, ToIntFunction<Any> counter)
            throws IOException, InterruptedException {
        CompletableFuture<Integer> result = new CompletableFuture<>();
        ManagedChannel channel = node.connect();
        DiscoveryRequest subscription = DiscoveryRequest.newBuilder()
                .setTypeUrl(typeUrl)
                .addAllResourceNames(names)
                .build();
        try {
            ClientCall<DiscoveryRequest, DiscoveryResponse> call = node.withBearerToken(channel)
                    .newCall(
                            AggregatedDiscoveryServiceGrpc.getStreamAggregatedResourcesMethod(),
                            CallOptions.DEFAULT.withExecutor(Runnable::run));
            call.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onMessage(DiscoveryResponse response) {
                            int count = response.getResourcesList().stream()
                                    .mapToInt(counter)
                                    .sum();
                            if (count >= countMin) {
                                result.complete(count);
                            }
                            // The node sends an update only after this acknowledgement.
                            call.sendMessage(subscription.toBuilder()
                                    .setVersionInfo(response.getVersionInfo())
                                    .setResponseNonce(response.getNonce())
                                    .build());
                        }

                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            result.completeExceptionally(status.asException());
                        }
                    },
                    new Metadata());
            call.sendMessage(subscription);
            call.request(Integer.MAX_VALUE);
            return result.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new IOException("the xDS stream ended: " + e.getCause(), e);
        } catch (TimeoutException e) {
            throw new IOException("fewer than " + countMin + " arrived within " + TIMEOUT_SECONDS + " s", e);
        } finally {
            channel.shutdownNow();
        }
    }
}
