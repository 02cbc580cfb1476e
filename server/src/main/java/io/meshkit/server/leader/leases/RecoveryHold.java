package io.meshkit.server.leader.leases;

import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives peers time to reconnect after an outage that the registry knows of, such as a restart. A peer gets that time
 * only once between two keep-alives, so that repeated pauses cannot keep a dead peer alive. Callers must hold the
 * {@code Lessor}'s lock.
 */
final class RecoveryHold implements Hold {
    /** A restore is reported at every tick until it has finished. */
    private static final long SAME_OUTAGE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Supplier<LeaseSettings> settings;
    private final LeaseClock clock;
    /** By lease id, because a long pause also ends the leader's term, after which it loads the leases again. */
    private final Map<Long, Window> windowsByLease = new HashMap<>();

    private @Nullable Window window;
    private String reason = "";
    private long recoveredAtNanos;

    /** The time to reconnect after one outage. It runs by the {@link LeaseClock}, which later pauses do not advance. */
    private static final class Window {
        private long startNanos;
    }

    RecoveryHold(Supplier<LeaseSettings> settings, LeaseClock clock) {
        this.settings = settings;
        this.clock = clock;
    }

    void start(String outage, long nowNanos) {
        update();
        if (window == null || nowNanos - recoveredAtNanos >= SAME_OUTAGE_NANOS) {
            window = new Window();
        }
        window.startNanos = clock.now();
        recoveredAtNanos = nowNanos;
        reason = outage + ", and peers get time to reconnect";
    }

    void update() {
        if (window != null && !isOpen(window)) {
            release();
        }
    }

    void recordKeepAlive(HeldLease lease) {
        windowsByLease.remove(lease.id());
    }

    void release() {
        window = null;
        windowsByLease.clear();
    }

    @Override
    public boolean covers(HeldLease lease, long nowNanos) {
        Window current = window;
        return current != null
                && !lease.keepAlives.wasHeardAfter(recoveredAtNanos)
                && isOpen(windowsByLease.computeIfAbsent(lease.id(), id -> current));
    }

    private boolean isOpen(Window candidate) {
        return clock.now() - candidate.startNanos < lengthNanos();
    }

    private long lengthNanos() {
        return Math.min(settings.get().guardWindowNanos(), settings.get().guardHoldMaxNanos());
    }

    @Override
    public String reason() {
        return reason;
    }

    @Override
    public OptionalLong untilNanos() {
        return OptionalLong.of(recoveredAtNanos + lengthNanos());
    }
}
