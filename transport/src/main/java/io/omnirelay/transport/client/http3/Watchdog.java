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
 * Finds a connection whose server is gone without a word: killed, or cut off. QUIC itself would notice only at the end of its
 * idle timeout, and calls would wait for it. Event loop.
 */
final class Watchdog {
    /** A live server may put off its acknowledgement by 25 ms, and may pause for a collection. */
    private static final Duration PROOF_MIN = Duration.ofMillis(100);

    private static final Duration PROOF_MAX = Duration.ofMillis(500);
    /** Enough for one lost packet. */
    private static final int PROOF_ROUND_TRIPS = 3;

    private final QuicChannel channel;
    private final Liveness liveness;
    private final long silenceNanos;
    private final BooleanSupplier hasCalls;
    private final Consumer<String> dead;
    private boolean asked;
    private boolean suspected;
    private long askedNanos;

    /**
     * @param silence during a call, nothing received for so long: ask; nothing for as long after that: dead
     * @param dead    receives the reason
     */
    Watchdog(
            QuicChannel channel, Liveness liveness, Duration silence, BooleanSupplier hasCalls, Consumer<String> dead) {
        this.channel = channel;
        this.liveness = liveness;
        this.silenceNanos = silence.toNanos();
        this.hasCalls = hasCalls;
        this.dead = dead;
    }

    /** It ends with the connection. */
    void start() {
        repeat(this::look, silenceNanos / 2, channel.closeFuture());
    }

    /** Sends a packet in each quiet interval, for a host to refuse. */
    void beat(Duration interval, Future<?> until) {
        long nanos = interval.toNanos();
        repeat(
                () -> {
                    // Half: the answer to the last beat is a little younger than the interval.
                    if (liveness.silentNanos() >= nanos / 2) {
                        ReservedFrames.ping(channel);
                    }
                },
                nanos,
                until);
    }

    private void repeat(Runnable task, long nanos, Future<?> until) {
        Future<?> timer = channel.eventLoop().scheduleWithFixedDelay(task, nanos, nanos, TimeUnit.NANOSECONDS);
        until.addListener(done -> timer.cancel(false));
    }

    private void look() {
        if (!hasCalls.getAsBoolean() || liveness.silentNanos() < silenceNanos) {
            asked = false;
        } else if (!asked) {
            ask();
        } else if (System.nanoTime() - askedNanos >= silenceNanos) {
            dead.accept("nothing was received for " + TimeUnit.NANOSECONDS.toMillis(liveness.silentNanos()) + " ms");
        }
    }

    /**
     * The socket has failed. That may pass, or be forged: ask, and soon judge.
     *
     * @param refused the host says that nobody listens any more, as it also does in the moment of a restart
     */
    void suspect(boolean refused) {
        if (suspected || !channel.isOpen()) {
            return;
        }
        suspected = true;
        long proofNanos = (refused ? proof(roundTrip()) : PROOF_MAX).toNanos();
        ask();
        channel.eventLoop().schedule(() -> judge(proofNanos), proofNanos, TimeUnit.NANOSECONDS);
    }

    /** How long a server has to show that a refusal was not its host's. */
    static Duration proof(Duration roundTrip) {
        Duration proof = PROOF_MIN.plus(roundTrip.multipliedBy(PROOF_ROUND_TRIPS));
        return proof.compareTo(PROOF_MAX) < 0 ? proof : PROOF_MAX;
    }

    private Duration roundTrip() {
        // On the event loop the answer is there at once.
        QuicConnectionPathStats path = channel.collectPathStats(0).getNow();
        return path == null ? PROOF_MAX : Duration.ofNanos(path.rtt());
    }

    private void judge(long proofNanos) {
        suspected = false;
        if (channel.isOpen() && liveness.silentNanos() >= proofNanos) {
            dead.accept("the UDP port is closed");
        }
    }

    private void ask() {
        asked = true;
        askedNanos = System.nanoTime();
        ReservedFrames.ping(channel);
    }
}
