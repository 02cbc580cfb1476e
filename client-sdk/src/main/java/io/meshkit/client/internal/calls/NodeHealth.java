package io.meshkit.client.internal.calls;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * The health of one node, shared by all calls and watches of a client on every transport (ADR-0038).
 *
 * <p>The node is probed while a call or a watch has been waiting for it for a while. If it does not answer the probe in
 * time, or says that it cannot serve, it leaves the rotation, and whatever waits for it is notified. It is then probed
 * with backoff, and returns when it answers. A client that is not in use sends no probes. Thread-safe.
 */
final class NodeHealth {
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /** A call that takes longer causes a probe. */
    static final long CALL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    private static final long STREAM_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(400);
    /** Longer than the usual pauses of a node's garbage collector. */
    private static final long TIMEOUT_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long CONFIRMED_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** In order of preference. */
    enum Status {
        SERVING,
        /** An attempt has failed, and no probe has shown yet whether the node is the cause. */
        SUSPECT,
        /** It says that it is starting, stopping or cut off from the quorum. */
        NOT_SERVING,
        /** It does not answer, or cannot be reached. */
        SILENT
    }

    /** @param intervalNanos the shortest time that the node wants between the probes for a watch */
    record Probed(Status status, long intervalNanos) {}

    /** Sends one probe, and passes on its result exactly once. */
    @FunctionalInterface
    interface Prober {
        void probe(Consumer<Probed> then);
    }

    private final CallContext context;
    private final Prober prober;
    /** With the time at which each began. */
    private final Map<InFlight, Long> inFlight = new ConcurrentHashMap<>();

    private final AtomicBoolean ticking = new AtomicBoolean();
    private volatile Status status = Status.SERVING;
    private volatile boolean heard;
    private volatile boolean reached;
    private volatile long streamIntervalNanos = STREAM_INTERVAL_NANOS;
    private volatile long probedNanos;

    private boolean probing;
    /** Ticks are counted instead of time, so that a pause of this process does not count against the node. */
    private int silentTicks;

    private int failures;
    private long nextProbeNanos;
    private long confirmedUntilNanos;

    NodeHealth(CallContext context, Prober prober) {
        this.context = context;
        this.prober = prober;
        long now = context.nanoTime();
        this.probedNanos = now;
        this.nextProbeNanos = now;
        this.confirmedUntilNanos = now;
    }

    /** The present status. Asking for it also probes a node that is out of rotation, if that is due. */
    Status status() {
        if (status != Status.SERVING) {
            probe();
        }
        return status;
    }

    /** Whether a probe has just shown that the node serves. If not, one is sent, and the caller can ask again later. */
    boolean isConfirmed() {
        synchronized (this) {
            if (status == Status.SERVING && confirmedUntilNanos - context.nanoTime() > 0) {
                return true;
            }
        }
        probe();
        return false;
    }

    void add(InFlight waiting) {
        inFlight.put(waiting, context.nanoTime());
        scheduleTick();
    }

    void remove(InFlight waiting) {
        inFlight.remove(waiting);
    }

    /** Something has arrived from the node, so a probe that is late is only queued behind it. */
    void heard() {
        heard = true;
        reached = true;
    }

    /** Whether the node has ever answered. If not, a call to it first has to wait for a connection. */
    boolean wasReached() {
        return reached;
    }

    /** The node has answered a call. One that cannot serve still answers some, so only a probe brings that one back. */
    void answered() {
        heard();
        if (status != Status.SERVING) {
            synchronized (this) {
                if (status != Status.NOT_SERVING) {
                    status = Status.SERVING;
                }
            }
        }
    }

    /** An attempt has failed, which shows that the node is in this status or a worse one. */
    synchronized void failed(Status shown) {
        if (shown.compareTo(status) > 0) {
            status = shown;
        }
    }

    private void scheduleTick() {
        if (!ticking.get() && ticking.compareAndSet(false, true)) {
            context.later(this::tick, TICK_NANOS);
        }
    }

    private void tick() {
        ticking.set(false);
        if (inFlight.isEmpty()) {
            return;
        }
        scheduleTick();
        countSilence();
        if (isProbeDue()) {
            probe();
        }
        boolean unhealthy = status().compareTo(Status.NOT_SERVING) >= 0;
        inFlight.keySet().forEach(waiting -> waiting.check(unhealthy));
    }

    private synchronized void countSilence() {
        silentTicks = heard || !probing ? 0 : silentTicks + 1;
        heard = false;
        if (silentTicks * TICK_NANOS >= context.latency().limitNanos(TIMEOUT_MIN_NANOS)) {
            status = Status.SILENT;
        }
    }

    private boolean isProbeDue() {
        long now = context.nanoTime();
        long sinceProbe = now - probedNanos;
        return inFlight.entrySet().stream()
                .anyMatch(waiting -> Math.min(now - waiting.getValue(), sinceProbe)
                        >= (waiting.getKey().isStream() ? streamIntervalNanos : CALL_INTERVAL_NANOS));
    }

    private void probe() {
        long now = context.nanoTime();
        synchronized (this) {
            if (probing || nextProbeNanos - now > 0) {
                return;
            }
            probing = true;
            silentTicks = 0;
            probedNanos = now;
        }
        prober.probe(this::probed);
    }

    private synchronized void probed(Probed result) {
        long now = context.nanoTime();
        probing = false;
        status = result.status();
        if (status != Status.SILENT) {
            reached = true;
            context.latency().add(now - probedNanos);
            streamIntervalNanos = Math.max(STREAM_INTERVAL_NANOS, result.intervalNanos());
        }
        if (status == Status.SERVING) {
            failures = 0;
            confirmedUntilNanos = now + CONFIRMED_NANOS;
            // A node that serves but fails every call would otherwise be probed once for each.
            nextProbeNanos = now + TICK_NANOS;
        } else {
            nextProbeNanos = now + Math.max(result.intervalNanos(), Backoff.nanos(context.retryPolicy(), failures));
            failures = Math.min(failures + 1, 62);
        }
    }
}
