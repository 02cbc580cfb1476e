package io.meshkit.bench.run.xds;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.FieldMask;
import io.envoyproxy.envoy.config.endpoint.v3.ClusterLoadAssignment;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.bench.run.loop.BulkOperations;
import io.meshkit.bench.run.quorum.CpuMeter;
import io.meshkit.bench.run.quorum.Progress;
import io.meshkit.bench.run.quorum.TargetNode;
import io.meshkit.client.MeshKitClient;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerEndpoint;
import io.meshkit.v1.UpdatePeerRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.HdrHistogram.ConcurrentHistogram;
import org.jspecify.annotations.Nullable;

/**
 * Measures how quickly one node pushes endpoint changes to many xDS (Envoy service discovery) clients, for {@code bench
 * xds}. It registers service instances (peers), opens one stream per connection, and changes endpoints at a fixed rate.
 *
 * <p>Change number N sets the port of a service's first peer to N + 2, so the ports that a client receives show which
 * changes have reached it.
 */
public final class XdsFanOut implements AutoCloseable {
    /** Low enough that these changes and as many warm-up changes each get a distinct port. */
    public static final int CHANGES_MAX = 30_000;

    private static final String PREFIX = "bench-xds-";
    private static final int PORT_BEFORE_CHANGES = 1;
    private static final int FIRST_PORT = 2;
    private static final int STREAMS_PER_BATCH = 50;

    private final MeshKitClient client;
    private final TargetNode node;
    private final int services;
    private final List<ManagedChannel> channels = new ArrayList<>();

    public XdsFanOut(MeshKitClient client, TargetNode node, int services, int streams) {
        this.client = client;
        this.node = node;
        this.services = services;
        for (int i = 0; i < streams; i++) {
            channels.add(node.connect());
        }
    }

    public void registerPeers(int endpoints, Progress progress) throws InterruptedException {
        int count = services * endpoints;
        BulkOperations.forEach(
                count,
                256,
                i -> client.peers()
                        .registerAsync(peer(i, 1), MutationOptions.getDefaultInstance())
                        .thenApply(response -> 0),
                failure -> failure.getCause() instanceof RegistryException e && e.code() == ErrorCode.ALREADY_EXISTS,
                progress.counter(count));
    }

    /** Builds a peer. Peers are assigned to the services round-robin, and each has its own IP address. */
    private Peer peer(int number, int port) {
        int indexInService = number / services;
        return Peer.newBuilder()
                .setId(PREFIX + number % services + "-" + indexInService)
                .setRole(PREFIX + number % services)
                .setRegion("eu")
                .setZone("eu-" + indexInService % 3)
                .addEndpoints(PeerEndpoint.newBuilder()
                        .setTransport("grpc")
                        .setAddress(
                                "10." + (number >> 16) + "." + (number >> 8 & 255) + "." + (number & 255) + ":" + port))
                .build();
    }

    private void setPort(int service, int port) {
        client.peers()
                .update(UpdatePeerRequest.newBuilder()
                        .setPeer(peer(service, port))
                        .setUpdateMask(FieldMask.newBuilder().addPaths("endpoints"))
                        .build());
    }

    /**
     * Runs one measurement, in which each stream subscribes to {@code servicesPerStream} services.
     *
     * @throws RegistryException if a client misses a change
     */
    public XdsSample run(boolean delta, int servicesPerStream, int changes, int rate) throws InterruptedException {
        IntStream.range(0, services).forEach(service -> setPort(service, PORT_BEFORE_CHANGES));
        Round round = new Round(2 * changes);
        try (Context.CancellableContext streams = Context.current().withCancellation()) {
            for (int i = 0; i < channels.size(); i++) {
                List<Integer> subscribedServices = IntStream.range(i, i + servicesPerStream)
                        .mapToObj(service -> service % services)
                        .toList();
                subscribedServices.forEach(service -> round.subscribers[service]++);
                round.pendingDeliveries.addAndGet(servicesPerStream);
                Channel channel = node.withBearerToken(channels.get(i));
                streams.run(() -> EndpointStream.open(
                        channel,
                        delta,
                        subscribedServices.stream()
                                .map(service -> PREFIX + service)
                                .toList(),
                        round.new Client()));
                if (i % STREAMS_PER_BATCH == 0) {
                    round.awaitDeliveries();
                }
            }
            round.awaitDeliveries();
            long initialStateBytes = round.receivedBytes.sum();
            // The first series of changes is the warm-up.
            round.applyChanges(0, changes, rate);
            round.receivedBytes.reset();
            round.latencyMicros.reset();
            CpuMeter meter = new CpuMeter(node.localProcess());
            long startNanos = System.nanoTime();
            round.applyChanges(changes, 2 * changes, rate);
            double nanos = (double) (System.nanoTime() - startNanos);
            CpuMeter.CpuTime cpuTime = meter.read();
            return new XdsSample(
                    delta ? "delta" : "sotw",
                    servicesPerStream,
                    initialStateBytes,
                    round.receivedBytes.sum() / changes,
                    round.latencyMicros.getValueAtPercentile(50) / 1e3,
                    round.latencyMicros.getValueAtPercentile(99) / 1e3,
                    cpuTime.allNodesNanos() / nanos,
                    cpuTime.clientNanos() / nanos,
                    node.localProcess().totalRssBytes());
        }
    }

    /** Identifies the latest change that a service's endpoints reflect, by its number, or -1 if there is none yet. */
    private record ServiceVersion(int service, int change) {
        static ServiceVersion parse(ByteString encoded) {
            ClusterLoadAssignment endpoints = Bytes.parse(ClusterLoadAssignment.parser(), encoded.toByteArray());
            int port = endpoints.getEndpointsList().stream()
                    .flatMap(locality -> locality.getLbEndpointsList().stream())
                    .mapToInt(lbEndpoint -> lbEndpoint
                            .getEndpoint()
                            .getAddress()
                            .getSocketAddress()
                            .getPortValue())
                    .max()
                    .orElse(1);
            return new ServiceVersion(
                    Integer.parseInt(endpoints.getClusterName().substring(PREFIX.length())), port - FIRST_PORT);
        }
    }

    /** The state of one measurement, which all simulated clients share. */
    private final class Round {
        final int[] subscribers = new int[services];
        final AtomicLong pendingDeliveries = new AtomicLong();
        final LongAdder receivedBytes = new LongAdder();
        final ConcurrentHistogram latencyMicros = new ConcurrentHistogram(3);
        final AtomicLongArray scheduledNanos;

        /**
         * A cache of parsed resources. All clients share it to save CPU, since real clients would parse on their own
         * machines.
         */
        final Map<ByteString, ServiceVersion> parsedResources = new ConcurrentHashMap<>();

        volatile @Nullable Status closeStatus;

        Round(int changes) {
            scheduledNanos = new AtomicLongArray(changes);
        }

        /**
         * Makes the changes numbered {@code [from, to)} at {@code rate} per second, and waits until all are delivered.
         */
        void applyChanges(int from, int to, int rate) throws InterruptedException {
            long startNanos = System.nanoTime();
            for (int change = from; change < to; change++) {
                scheduledNanos.set(change, startNanos + TimeUnit.SECONDS.toNanos(change - from) / rate);
                TimeUnit.NANOSECONDS.sleep(scheduledNanos.get(change) - System.nanoTime());
                pendingDeliveries.addAndGet(subscribers[change % services]);
                setPort(change % services, change + FIRST_PORT);
            }
            awaitDeliveries();
        }

        void awaitDeliveries() throws InterruptedException {
            long deadlineNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
            while (pendingDeliveries.get() != 0) {
                if (closeStatus != null || System.nanoTime() - deadlineNanos > 0) {
                    throw RegistryException.of(
                            ErrorCode.INTERNAL,
                            closeStatus == null
                                    ? pendingDeliveries + " xDS updates did not arrive in time"
                                    : "an xDS stream ended unexpectedly: " + closeStatus,
                            "See the node's log.");
                }
                Thread.sleep(5);
            }
        }

        final class Client implements EndpointStream.Receiver {
            private final Map<Integer, Integer> lastChangeByService = new HashMap<>();

            @Override
            public void onResponse(int size, List<Any> resources) {
                receivedBytes.add(size);
                for (Any resource : resources) {
                    ServiceVersion version =
                            parsedResources.computeIfAbsent(resource.getValue(), ServiceVersion::parse);
                    Integer previousChange = lastChangeByService.put(version.service(), version.change());
                    if (previousChange == null) {
                        pendingDeliveries.decrementAndGet();
                        continue;
                    }
                    // An update also covers the earlier changes of its service that the node did not send separately.
                    for (int change = version.change(); change > previousChange; change -= services) {
                        latencyMicros.recordValue(Math.max(0, System.nanoTime() - scheduledNanos.get(change)) / 1_000);
                        pendingDeliveries.decrementAndGet();
                    }
                }
            }

            @Override
            public void onClosed(Status status) {
                closeStatus = status;
            }
        }
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
