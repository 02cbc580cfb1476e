package io.meshkit.client.internal.calls;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.meshkit.client.internal.threads.ClientThreads;
import io.omnirelay.transport.client.http3.Http3Channel;
import io.omnirelay.transport.internal.ResponseProgress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;

/**
 * One connection to a node, over TCP or QUIC, which is judged by its progress: it is alive while any bytes arrive, and
 * dead if nothing arrives although a health probe is waiting. Thread-safe, but only one thread may count the silence.
 */
final class MonitoredChannel extends Channel {
    /** The limit doubles with each new connection that stays silent, so that a slow handshake can finish. */
    private static final int DOUBLINGS_MAX = 3;

    /** Connections that work, but are replaced again within this time, point to overload. They keep a longer limit. */
    private static final long REPLACEMENT_MEMORY_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** A new JVM needs seconds for its first connection. */
    private static final int FIRST_DOUBLINGS = 2;

    private final ManagedChannel channel;
    private final LongConsumer onBytes;
    private final AtomicInteger openCalls = new AtomicInteger();
    private final Set<ClientCall<?, ?>> probes = ConcurrentHashMap.newKeySet();
    private volatile boolean received;
    private long lastPackets;
    private long silentNanos;
    private int doublings = FIRST_DOUBLINGS;
    private int recentReplacements;
    private long nanosSinceReplacement;

    MonitoredChannel(ManagedChannel channel, LongConsumer onBytes) {
        this.channel = channel;
        this.onBytes = onBytes.andThen(bytes -> received = true);
    }

    ManagedChannel managed() {
        return channel;
    }

    @Override
    public String authority() {
        return channel.authority();
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        CallOptions withExecutor =
                options.getExecutor() == null ? options.withExecutor(ClientThreads.RESPONSES) : options;
        return new CountedCall<>(
                channel.newCall(method, ResponseProgress.observe(withExecutor, onBytes)),
                method.equals(HealthProbe.CHECK));
    }

    boolean needsProbe() {
        return openCalls.get() > 0 && probes.isEmpty();
    }

    /** Counts a period in which this process has run, and returns true if the connection has been silent for too long. */
    boolean countSilence(long periodNanos, long limitNanos) {
        // A busy node's QUIC stack acknowledges a probe long before it is answered.
        long packets = channel instanceof Http3Channel http3 ? http3.packetsReceived() : 0;
        nanosSinceReplacement += periodNanos;
        if (nanosSinceReplacement >= REPLACEMENT_MEMORY_NANOS) {
            recentReplacements = 0;
        }
        if (received || packets != lastPackets) {
            lastPackets = packets;
            received = false;
            silentNanos = 0;
            // One replacement may well have been needed.
            doublings = Math.min(Math.max(0, recentReplacements - 1), DOUBLINGS_MAX);
        } else if (!probes.isEmpty()) {
            // The node may have queued this handshake behind those of a whole fleet.
            if (doublings == 0 && channel.getState(false) == ConnectivityState.CONNECTING) {
                doublings = FIRST_DOUBLINGS;
            }
            silentNanos += periodNanos;
        }
        return silentNanos >= limitNanos << doublings;
    }

    /** Makes new calls use a new connection. Calls that cannot be repeated keep their chance on the old one. */
    void replace() {
        silentNanos = 0;
        recentReplacements++;
        nanosSinceReplacement = 0;
        doublings = Math.min(doublings + 1, DOUBLINGS_MAX);
        channel.enterIdle();
        probes.forEach(probe -> probe.cancel("the connection is silent", null));
    }

    private final class CountedCall<Q, R> extends SimpleForwardingClientCall<Q, R> {
        private final boolean isProbe;
        private volatile boolean closed;

        CountedCall(ClientCall<Q, R> call, boolean isProbe) {
            super(call);
            this.isProbe = isProbe;
        }

        @Override
        public void start(Listener<R> listener, Metadata headers) {
            openCalls.incrementAndGet();
            super.start(
                    new SimpleForwardingClientCallListener<>(listener) {
                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            closed = true;
                            probes.remove(CountedCall.this);
                            openCalls.decrementAndGet();
                            super.onClose(status, trailers);
                        }
                    },
                    headers);
        }

        @Override
        public void halfClose() {
            super.halfClose();
            // Only now may another thread cancel the probe.
            if (isProbe && probes.add(this) && closed) {
                probes.remove(this);
            }
        }
    }
}
