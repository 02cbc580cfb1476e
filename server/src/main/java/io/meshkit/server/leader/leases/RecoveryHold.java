package io.meshkit.server.leader.leases;

import io.meshkit.v1.LeaseRow;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives peers time to reconnect after an outage that the registry knows of, such as a restart. A large fleet takes longer,
 * so the time starts again whenever an overdue peer returns, and while handshakes are waiting. A peer gets that time
 * only once between two keep-alives, so that repeated pauses cannot keep a dead peer alive.
 *
 * <p>While the fleet returns, the registry may be too busy for the keep-alives of those who are back. Such a peer
 * becomes suspect as usual, but is not removed during that time. Callers must hold the {@code Lessor}'s lock.
 */
final class RecoveryHold implements Hold {
    /** A restore is reported at every tick until it has finished. */
    private static final long SAME_OUTAGE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Supplier<LeaseSettings> settings;
    private final LeaseClock clock;
    /** By peer id or worker name, because a peer whose TTL has passed during the outage returns with a new lease. */
    private final Map<String, Held> heldPeers = new HashMap<>();

    private @Nullable Window window;
    private String reason = "";
    private long recoveredAtNanos;
    private long leaseClockAtRecovery;

    /** The time to reconnect after one outage. It runs by the {@link LeaseClock}, which later pauses do not advance. */
    private static final class Window {
        private long startNanos;
        /** When the outage ended, or the fleet was last seen to be returning. */
        private long renewedNanos;
        /** Only such a window grows with a backlog. Otherwise, stalled handshakes could keep dead peers alive. */
        private boolean followsOutage;
    }

    /** @param hasReturned true if the peer has been heard since the outage, and has become suspect afterwards */
    private record Held(Window window, boolean hasReturned) {}

    RecoveryHold(Supplier<LeaseSettings> settings, LeaseClock clock) {
        this.settings = settings;
        this.clock = clock;
    }

    void start(String outage, long nowNanos) {
        open(outage, nowNanos).followsOutage = true;
    }

    void recordHandshakeBacklog(long nowNanos) {
        Window current = window;
        if (current != null && current.followsOutage && isOpen(current)) {
            renew(current);
            recordRecovery(nowNanos);
        } else {
            open("the registry is busy with new connections", nowNanos);
        }
    }

    private Window open(String outage, long nowNanos) {
        releaseIfOver();
        Window opened = window == null || nowNanos - recoveredAtNanos >= SAME_OUTAGE_NANOS ? new Window() : window;
        opened.startNanos = clock.now();
        opened.renewedNanos = opened.startNanos;
        window = opened;
        recordRecovery(nowNanos);
        reason = outage + ", and peers get time to reconnect";
        return opened;
    }

    private void recordRecovery(long nowNanos) {
        recoveredAtNanos = nowNanos;
        leaseClockAtRecovery = clock.now();
    }

    /** Gives each overdue peer its window, even if another hold covers it too, so that its return is noticed. */
    void update(Collection<HeldLease> overdue) {
        releaseIfOver();
        Window current = window;
        if (current != null) {
            overdue.stream()
                    .filter(this::needsTime)
                    .forEach(lease -> heldPeers.putIfAbsent(lease.row.getName(), new Held(current, !isUnheard(lease))));
        }
    }

    private void releaseIfOver() {
        if (window != null && !isOpen(window)) {
            release();
        }
    }

    private boolean needsTime(HeldLease lease) {
        return isUnheard(lease) || lease.row.getSuspect();
    }

    private boolean isUnheard(HeldLease lease) {
        return !lease.keepAlives.wasHeardAfter(recoveredAtNanos);
    }

    /** Records a keep-alive or a registration. */
    void recordContact(LeaseRow row) {
        Held held = HeldLease.isPeer(row) || HeldLease.isWorker(row) ? heldPeers.remove(row.getName()) : null;
        // Only its first return counts, or one unstable peer could hold all others.
        if (held != null && !held.hasReturned() && isOpen(held.window())) {
            renew(held.window());
            renew(window);
        }
    }

    private void renew(@Nullable Window candidate) {
        if (candidate != null && isOpen(candidate)) {
            candidate.renewedNanos = clock.now();
        }
    }

    void release() {
        window = null;
        heldPeers.clear();
    }

    @Override
    public boolean covers(HeldLease lease, long nowNanos) {
        Held held = heldPeers.get(lease.row.getName());
        return held != null && needsTime(lease) && isOpen(held.window());
    }

    private boolean isOpen(Window candidate) {
        return endNanos(candidate) - clock.now() > 0;
    }

    private long endNanos(Window candidate) {
        return candidate.startNanos
                + Math.min(
                        candidate.renewedNanos
                                - candidate.startNanos
                                + settings.get().guardWindowNanos(),
                        settings.get().guardHoldMaxNanos());
    }

    @Override
    public String reason() {
        return reason;
    }

    @Override
    public OptionalLong untilNanos() {
        return OptionalLong.of(recoveredAtNanos + endNanos(Objects.requireNonNull(window)) - leaseClockAtRecovery);
    }
}
