package io.meshkit.bench.run.transports;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.meshkit.bench.run.loop.ClosedLoop;
import io.meshkit.bench.run.loop.MeasurementWindow;
import io.meshkit.bench.run.loop.OperationStats;
import io.meshkit.bench.run.quorum.LocalNodes;
import io.meshkit.bench.run.quorum.TargetNode;
import io.meshkit.bench.systems.AsyncOperation;
import io.meshkit.bench.systems.Dataset;
import io.meshkit.client.Endpoint;
import io.meshkit.v1.GetShardRequest;
import io.meshkit.v1.GetShardResponse;
import io.meshkit.v1.ReadLevel;
import io.meshkit.v1.ReadOptions;
import io.meshkit.v1.ShardServiceGrpc;
import io.omnirelay.transport.TlsMaterial;
import io.omnirelay.transport.client.OmniRelayChannel;
import io.omnirelay.transport.client.http3.Http3Channel;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * The clients of {@code bench transports}, which compares gRPC and REST over HTTP/2 and HTTP/3. It opens one connection
 * to the same node for each transport, and measures each with the same request: a read of a random shard record from
 * that node's local state. Thread-safe.
 */
public final class TransportClients implements AutoCloseable {
    private static final int CALL_TIMEOUT_SECONDS = 10;
    private static final int HTTP_OK = 200;

    private final Dataset dataset;
    private final LocalNodes localProcess;
    private final Map<TransportVariant, AsyncOperation> operations = new EnumMap<>(TransportVariant.class);
    private final List<Runnable> closeActions = new ArrayList<>();

    /**
     * Opens the connections.
     *
     * @throws IOException if one of the transports cannot reach the node
     */
    public TransportClients(List<TransportVariant> transports, TargetNode node, Dataset dataset)
            throws IOException, InterruptedException {
        this.dataset = dataset;
        this.localProcess = node.localProcess();
        try {
            for (TransportVariant transport : transports) {
                operations.put(transport, open(transport, node));
            }
        } catch (IOException | InterruptedException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Warms up and measures one of the transports that were passed to the constructor. */
    public TransportSample measure(
            TransportVariant transport, int callsInFlight, int round, Duration warmup, Duration duration)
            throws InterruptedException {
        ClosedLoop loop = new ClosedLoop(Objects.requireNonNull(operations.get(transport), transport.label()));
        loop.start(callsInFlight);
        Thread.sleep(warmup.toMillis());
        MeasurementWindow window = MeasurementWindow.measure(loop, localProcess, duration);
        OperationStats stats = window.stats();
        boolean nodeIsLocal = !localProcess.nodes().isEmpty();
        // The CPU values are the node's microseconds per call, and the cores that unrelated processes used. Both are
        // NaN if the node runs on another machine.
        return new TransportSample(
                transport,
                callsInFlight,
                round,
                stats.perSecond(),
                stats.percentileMs(50),
                stats.percentileMs(99),
                nodeIsLocal && stats.operations() > 0
                        ? window.cpuTime().allNodesNanos() / 1e3 / stats.operations()
                        : Double.NaN,
                nodeIsLocal ? window.cpuTime().othersNanos() / (double) stats.elapsedNanos() : Double.NaN,
                stats.errors());
    }

    private AsyncOperation open(TransportVariant transport, TargetNode target)
            throws IOException, InterruptedException {
        Endpoint node = target.endpoint();
        TlsMaterial tls = TlsMaterial.trusting(target.caPem());
        String authorization = "Bearer " + target.token();
        return switch (transport) {
            case GRPC_H2 -> grpcOperation(target.connect(), target);
            case GRPC_H2_HTTPS ->
                grpcOperation(
                        OmniRelayChannel.builder(node.host(), node.httpsPort())
                                .tls(tls)
                                .build(),
                        target);
            case GRPC_H3 ->
                grpcOperation(
                        Http3Channel.builder(node.host(), node.httpsPort())
                                .tls(tls)
                                .build(),
                        target);
            case REST_H3 -> {
                RestHttp3Client client = new RestHttp3Client(node.host(), node.httpsPort(), tls, authorization);
                closeActions.add(client::close);
                yield sequence -> client.get(randomRestPath()).thenApply(TransportClients::requireOk);
            }
            case REST_H2 -> restHttp2Operation(node, tls, authorization);
        };
    }

    private AsyncOperation grpcOperation(ManagedChannel channel, TargetNode target) {
        closeActions.add(channel::shutdownNow);
        Channel authenticatedChannel = target.withBearerToken(channel);
        return sequence -> {
            UnaryObserver observer = new UnaryObserver();
            ClientCalls.asyncUnaryCall(
                    authenticatedChannel.newCall(
                            ShardServiceGrpc.getGetShardMethod(),
                            CallOptions.DEFAULT.withDeadlineAfter(CALL_TIMEOUT_SECONDS, TimeUnit.SECONDS)),
                    randomGrpcRequest(),
                    observer);
            return observer.completion;
        };
    }

    private AsyncOperation restHttp2Operation(Endpoint node, TlsMaterial tls, String authorization)
            throws IOException, InterruptedException {
        HttpClient client = HttpClient.newBuilder()
                .sslContext(TargetNode.sslContextTrusting(String.valueOf(tls.trustedCaPem())))
                .version(HttpClient.Version.HTTP_2)
                .build();
        closeActions.add(client::shutdownNow);
        HttpRequest.Builder builder = HttpRequest.newBuilder()
                .timeout(Duration.ofSeconds(CALL_TIMEOUT_SECONDS))
                .header("accept", "application/json")
                .header("authorization", authorization);
        String origin = "https://" + node.host() + ":" + node.httpsPort();
        // Connect before the load starts, or each of the first requests would open its own connection.
        client.send(builder.copy().uri(URI.create(origin + randomRestPath())).build(), BodyHandlers.discarding());
        return sequence -> client.sendAsync(
                        builder.copy()
                                .uri(URI.create(origin + randomRestPath()))
                                .build(),
                        BodyHandlers.ofByteArray())
                .thenApply(response -> requireOk(response.statusCode()));
    }

    private String randomShardId() {
        return dataset.shardId(ThreadLocalRandom.current().nextInt(dataset.keys()));
    }

    private GetShardRequest randomGrpcRequest() {
        return GetShardRequest.newBuilder()
                .setRead(ReadOptions.newBuilder().setLevel(ReadLevel.READ_LEVEL_LOCAL))
                .setNamespace(dataset.namespace())
                .setShardId(randomShardId())
                .build();
    }

    private String randomRestPath() {
        return "/meshkit/shards/" + dataset.namespace() + "/" + randomShardId() + "?read.level=local";
    }

    /** Throws unless the status is 200. Returns 0, the number of retries that an {@link AsyncOperation} reports. */
    private static int requireOk(int status) {
        if (status != HTTP_OK) {
            throw new CompletionException(new IOException("HTTP status " + status));
        }
        return 0;
    }

    @Override
    public void close() {
        closeActions.forEach(Runnable::run);
    }

    /** Completes a future when a unary call completes. */
    private static final class UnaryObserver implements StreamObserver<GetShardResponse> {
        private final CompletableFuture<Integer> completion = new CompletableFuture<>();

        @Override
        public void onNext(GetShardResponse value) {}

        @Override
        public void onError(Throwable t) {
            completion.completeExceptionally(t);
        }

        @Override
        public void onCompleted() {
            // The value is the number of retries.
            completion.complete(0);
        }
    }
}
