package io.omnirelay.transport.client.http3;

import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionPathStats;
import io.netty.util.concurrent.Future;
import io.omnirelay.transport.http3.ReservedFrames;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Closes an HTTP/3 client connection whose server is gone, which fails its calls. Resets and gRPC's keep-alive do that
 * for TCP, but QUIC would notice only at its idle timeout. It pings the server when no packet has arrived for some time
 * during a call, or when the socket reports an error, and declares it dead if no reply follows. Runs on the event loop.
 */
final class Watchdog {
    /** The minimum allows for a healthy server's delayed acknowledgement (25 ms) and garbage collection pauses. */
    private static final Duration PROBE_TIMEOUT_MIN = Duration.ofMillis(100);

    private static final Duration PROBE_TIMEOUT_MAX = Duration.ofMillis(500);
    /** The round trips to wait for the reply to a ping, which is enough to recover from one lost packet. */
    private static final int PROBE_ROUND_TRIPS = 3;

    private final QuicChannel channel;
    private final PacketActivityTracker packetActivity;
    private final long silenceTimeoutNanos;
    private final BooleanSupplier hasCalls;
    private final Consumer<String> onDead;
    private boolean pinged;
    private boolean probeInProgress;
    private long lastPingNanos;

    /**
     * Creates a watchdog for one connection.
     *
     * @param silenceTimeout how long the server may be silent during a call before it is pinged, and again before it is
     *     declared dead
     * @param onDead called with the reason when the server is declared dead
     */
    Watchdog(
            QuicChannel channel,
            PacketActivityTracker packetActivity,
            Duration silenceTimeout,
            BooleanSupplier hasCalls,
            Consumer<String> onDead) {
        this.channel = channel;
        this.packetActivity = packetActivity;
        this.silenceTimeoutNanos = silenceTimeout.toNanos();
        this.hasCalls = hasCalls;
        this.onDead = onDead;
    }

    /** Starts the periodic check, which stops when the connection closes. */
    void start() {
        long intervalNanos = silenceTimeoutNanos / 2;
        Future<?> timer = channel.eventLoop()
                .scheduleWithFixedDelay(this::checkSilence, intervalNanos, intervalNanos, TimeUnit.NANOSECONDS);
        channel.closeFuture().addListener(_ -> timer.cancel(false));
    }

    private void checkSilence() {
        if (!hasCalls.getAsBoolean() || packetActivity.silentNanos() < silenceTimeoutNanos) {
            pinged = false;
        } else if (!pinged) {
            ping();
        } else if (System.nanoTime() - lastPingNanos >= silenceTimeoutNanos) {
            onDead.accept(
                    "nothing was received for " + TimeUnit.NANOSECONDS.toMillis(packetActivity.silentNanos()) + " ms");
        }
    }

    /**
     * Pings the server after a socket error, which may be transient or forged, and declares it dead unless it responds
     * quickly.
     *
     * @param portClosed whether the host reported a closed port, as it also does briefly during a restart
     */
    void probeAfterSocketError(boolean portClosed) {
        if (probeInProgress || !channel.isOpen()) {
            return;
        }
        probeInProgress = true;
        long timeoutNanos = (portClosed ? probeTimeout(roundTrip()) : PROBE_TIMEOUT_MAX).toNanos();
        ping();
        channel.eventLoop().schedule(() -> checkProbe(timeoutNanos), timeoutNanos, TimeUnit.NANOSECONDS);
    }

    /** Returns how long the server has to respond to a ping after its port was reported as closed. */
    static Duration probeTimeout(Duration roundTrip) {
        Duration timeout = PROBE_TIMEOUT_MIN.plus(roundTrip.multipliedBy(PROBE_ROUND_TRIPS));
        return timeout.compareTo(PROBE_TIMEOUT_MAX) < 0 ? timeout : PROBE_TIMEOUT_MAX;
    }

    private Duration roundTrip() {
        // On the event loop, this future is already complete.
        QuicConnectionPathStats pathStats = channel.collectPathStats(0).getNow();
        return pathStats == null ? PROBE_TIMEOUT_MAX : Duration.ofNanos(pathStats.rtt());
    }

    private void checkProbe(long timeoutNanos) {
        probeInProgress = false;
        if (channel.isOpen() && packetActivity.silentNanos() >= timeoutNanos) {
            onDead.accept("the UDP port is closed");
        }
    }

    private void ping() {
        pinged = true;
        lastPingNanos = System.nanoTime();
        ReservedFrames.ping(channel);
    }
}
