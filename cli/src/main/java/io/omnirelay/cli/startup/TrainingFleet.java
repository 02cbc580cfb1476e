package io.omnirelay.cli.startup;

import io.meshkit.api.internal.FutureFailures;
import io.meshkit.client.CallSettings;
import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.TransportMode;
import io.meshkit.client.Watch;
import io.meshkit.client.WatchSettings;
import io.meshkit.v1.KeepAliveRequest;
import io.meshkit.v1.LeaseServiceGrpc;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerEndpoint;
import io.meshkit.v1.WatchPeersRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;

/**
 * Simulates many service instances during the training run that records the server's ahead-of-time (AOT) cache. Each
 * opens its own gRPC connection with a token, starts a watch, registers and sends keep-alives. Real instances reconnect
 * to a node as soon as it starts, so the cache must cover these code paths.
 *
 * @param recordedNode the node whose JVM is being recorded
 */
record TrainingFleet(ClientContext context, Path token, String recordedNode, Duration timeout) {
    /**
     * Some server code runs only once per instance, and is compiled only after {@code CALLS_TO_COMPILE} calls. The JVM
     * checks its call counters only at intervals, so the number of instances exceeds that threshold by half.
     */
    private static final int INSTANCES = Training.CALLS_TO_COMPILE * 3 / 2;

    private static final int CONCURRENCY = 12;
    private static final int SERVICES = 4;
    private static final int KEEP_ALIVES = 2;

    /**
     * Runs all instances to completion.
     *
     * @param name the prefix of their ids
     */
    void run(String name) {
        try (ExecutorService threads = Executors.newFixedThreadPool(CONCURRENCY)) {
            List<CompletableFuture<Void>> instances = IntStream.range(0, INSTANCES)
                    .mapToObj(i -> CompletableFuture.runAsync(
                            () -> runInstance(name + "-instance-" + i, "service-" + i % SERVICES), threads))
                    .toList();
            instances.forEach(FutureFailures::join);
        }
    }

    private void runInstance(String id, String role) {
        try (MeshKitClient client = connect();
                Watch watch = client.watch(
                        WatchPeersRequest.newBuilder().setRole(role).build(),
                        WatchSettings.DEFAULT.withNode(recordedNode),
                        message -> {})) {
            Peer peer = Peer.newBuilder()
                    .setId(id)
                    .setRole(role)
                    .setRegion("eu")
                    .setZone("eu-1a")
                    .addEndpoints(PeerEndpoint.newBuilder().setTransport("grpc").setAddress("192.0.2.1:8443"))
                    .build();
            long lease = client.peers()
                    .register(peer, timeout, MutationOptions.getDefaultInstance())
                    .getPeer()
                    .getLease()
                    .getId();
            for (int i = 0; i < KEEP_ALIVES; i++) {
                client.call(
                        LeaseServiceGrpc.getKeepAliveMethod(),
                        KeepAliveRequest.newBuilder().addIds(lease).build());
            }
        }
    }

    /**
     * Opens a gRPC client of the recorded node alone. It authenticates with the token (the two nulls are the client
     * certificate and key), retries calls, and sends each call on its own stream instead of a shared session.
     */
    private MeshKitClient connect() {
        return new ClientContext(
                        context.name(),
                        context.clusterId(),
                        context.endpoints().stream()
                                .filter(endpoint -> endpoint.node().equals(recordedNode))
                                .toList(),
                        context.ca(),
                        null,
                        null,
                        token,
                        TransportMode.GRPC)
                .toBuilder()
                        .settings(new CallSettings(timeout, recordedNode, true))
                        .sessions(false)
                        .build();
    }
}
