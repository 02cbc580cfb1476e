package io.meshkit.server.runtime.calls;

import io.grpc.Context;
import java.util.concurrent.TimeUnit;

/**
 * A deadline on the monotonic clock.
 *
 * @param atNanos the value of {@link System#nanoTime} at which it passes
 */
public record Deadline(long atNanos) {

    public static Deadline inMs(long ms) {
        return new Deadline(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms));
    }

    /** Returns the deadline of the current gRPC call, but at most {@code maxMs} from now. */
    public static Deadline ofCall(long maxMs) {
        io.grpc.Deadline grpcDeadline = Context.current().getDeadline();
        long ms = grpcDeadline == null ? maxMs : Math.min(maxMs, grpcDeadline.timeRemaining(TimeUnit.MILLISECONDS));
        return inMs(ms);
    }

    /** Returns the time left, rounded up, so that 0 means that the deadline has passed. */
    public long remainingMs() {
        long nanos = atNanos - System.nanoTime();
        return nanos <= 0 ? 0 : (nanos + 999_999) / 1_000_000;
    }

    public boolean passed() {
        return atNanos - System.nanoTime() <= 0;
    }

    /** Returns the earlier of this deadline and one that is {@code ms} from now. */
    public Deadline cappedAtMs(long ms) {
        Deadline other = inMs(ms);
        return other.atNanos - atNanos < 0 ? other : this;
    }
}
