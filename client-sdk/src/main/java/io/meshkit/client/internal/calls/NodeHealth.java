package io.meshkit.client.internal.calls;

import io.meshkit.client.internal.supervision.Backoff;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Tracks the health of one registry node for all calls and watches of a client, on every transport
 * (docs/adr/clients.md).
 *
 * <p>When a call or watch has waited for the node for a while, the node is sent a health probe. If it does not respond
 * in time, or reports that it cannot serve, it is taken out of rotation and the waiting calls are notified. It is then
 * probed with backoff until it recovers. Any bytes that arrive count as a sign of life, and a connection on which nothing
 * arrives for longer is replaced. An idle client sends no probes. Thread-safe.
 */
final class NodeHealth {
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /** In a process that is short of CPU time, frequent ticks would take it from the thread that reads the answers. */
    private static final long DELAYED_TICK_NANOS = 5 * TICK_NANOS;
    /** A call that takes longer causes a probe. */
    static final long CALL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    private static final long STREAM_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(400);
    /** The minimum timeout of a probe, which is longer than a node's usual garbage collection pauses. */
    private static final long TIMEOUT_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** The least silence after a probe for which a connection is replaced. That costs a handshake, so it comes later. */
    private static final long REPLACE_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

    private static final int SLOW_PROBE_FACTOR = 4;
    private static final long SLOW_PROBE_MEMORY_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** While probes queue up at either end, those for watches pause for this many times their time in the queues. */
    private static final int QUEUEING_FACTOR = 40;

    private static final long QUEUEING_PAUSE_MAX_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** A longer round trip that lasts this long counts as the new distance. */
    private static final long FASTEST_PROBE_MEMORY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final long PROBE_VALIDITY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The node's health, from best to worst. */
    enum Status {
        SERVING,
        /** An attempt has failed, and no probe has shown yet whether the node is the cause. */
        SUSPECT,
        /** The node reports that it is starting, stopping or cut off from the quorum. */
        NOT_SERVING,
        /** The node does not respond, or cannot be reached. */
        SILENT
    }

    /**
     * A probe's result.
     *
     * @param intervalNanos the minimum time between probes that the node asks for
     */
    record ProbeResult(Status status, long intervalNanos) {}

    /** Sends one probe, and passes on its result exactly once. */
    @FunctionalInterface
    interface Prober {
        void probe(Consumer<ProbeResult> callback);
    }

    private final CallContext context;
    private final Prober prober;
    private final BooleanSupplier isConnecting;
    private final NodeChannels channels;
    private final double jitter = ThreadLocalRandom.current().nextDouble();
    /** The waiting calls and watches, with their start times. */
    private final Map<InFlight, Long> inFlight = new ConcurrentHashMap<>();

    private final AtomicInteger callCount = new AtomicInteger();
    private final AtomicBoolean ticking = new AtomicBoolean();
    private volatile Status status = Status.SERVING;
    private volatile boolean everResponded;
    private volatile long lastResponseNanos;
    private volatile long streamIntervalNanos = STREAM_INTERVAL_NANOS;
    private volatile long lastProbeNanos;
    private volatile long queueingPauseNanos;

    private boolean probing;
    /**
     * The ticks without data since a probe was sent. Unlike a clock, ticks do not advance while this process is paused.
     */
    private int silentTicks;

    private long bytesAtLastTick;
    private long fastestProbeNanos = Long.MAX_VALUE;
    private long fastestProbeAtNanos;
    private long previousProbeNanos;
    private long slowestProbeNanos;
    private long slowestProbeAtNanos;
    private int failures;
    private long nextProbeNanos;
    private long confirmedUntilNanos;

    /** @param isConnecting returns true while a handshake counts as a sign of life */
    NodeHealth(CallContext context, NodeChannels channels, Prober prober, BooleanSupplier isConnecting) {
        this.isConnecting = isConnecting;
        this.channels = channels;
        this.context = context;
        this.prober = prober;
        long now = context.nanoTime();
        this.lastProbeNanos = now;
        this.nextProbeNanos = now;
        this.confirmedUntilNanos = now;
    }

    /** Returns the current status, and sends a probe if the node is out of rotation and one is due. */
    Status status() {
        if (status != Status.SERVING) {
            probe();
        }
        return status;
    }

    /** Returns true if a recent probe succeeded. Otherwise sends one, so that the caller can check again later. */
    boolean isConfirmed() {
        synchronized (this) {
            if (status == Status.SERVING && confirmedUntilNanos - context.nanoTime() > 0) {
                return true;
            }
        }
        probe();
        return false;
    }

    void add(InFlight waiter) {
        if (inFlight.put(waiter, context.nanoTime()) == null && !waiter.isStream()) {
            callCount.incrementAndGet();
        }
        scheduleTick(TICK_NANOS);
    }

    void remove(InFlight waiter) {
        if (inFlight.remove(waiter) != null && !waiter.isStream()) {
            callCount.decrementAndGet();
        }
    }

    /** Returns the number of calls that are waiting for the node. */
    int callCount() {
        return callCount.get();
    }

    /** Returns true if the node has ever responded. If not, a call to it must first wait for a connection. */
    boolean hasEverResponded() {
        return everResponded;
    }

    /** Records a response. A NOT_SERVING node still responds to some calls, so only a probe restores it. */
    void recordResponse() {
        lastResponseNanos = context.nanoTime();
        everResponded = true;
        if (status != Status.SERVING) {
            synchronized (this) {
                if (status != Status.NOT_SERVING) {
                    status = Status.SERVING;
                }
            }
        }
    }

    /** Records a failed attempt, and lowers the status to the given one unless it is already worse. */
    synchronized void recordFailure(Status observed) {
        if (observed.compareTo(status) > 0) {
            status = observed;
        }
    }

    private void scheduleTick(long delayNanos) {
        if (!ticking.get() && ticking.compareAndSet(false, true)) {
            context.schedule(this::tick, delayNanos);
        }
    }

    private void tick() {
        ticking.set(false);
        if (inFlight.isEmpty()) {
            return;
        }
        // The answer may be lying unread, and a probe or a second attempt would only add to the backlog.
        if (channels.isDelayedLocally()) {
            scheduleTick(DELAYED_TICK_NANOS);
            return;
        }
        scheduleTick(TICK_NANOS);
        if (!isConnecting.getAsBoolean() && inFlight.keySet().stream().noneMatch(InFlight::isUploading)) {
            countSilence();
            channels.replaceSilent(TICK_NANOS, replaceAfterNanos(), this::needsConnection)
                    .forEach(connection ->
                            List.copyOf(inFlight.keySet()).forEach(waiter -> waiter.connectionReplaced(connection)));
        }
        if (isProbeDue()) {
            probe();
        }
        boolean unhealthy = status().compareTo(Status.NOT_SERVING) >= 0;
        inFlight.keySet().forEach(waiter -> waiter.check(unhealthy));
    }

    /** The clients of a node with many connections spread their handshakes over half the probe interval that it asks for. */
    private synchronized long replaceAfterNanos() {
        // A node that has just been slow is probably overloaded, and handshakes would add to that.
        return Math.max(
                        context.latency().timeoutNanos(REPLACE_MIN_NANOS),
                        SLOW_PROBE_FACTOR * slowestRecentProbeNanos())
                + (long) (jitter * (streamIntervalNanos - STREAM_INTERVAL_NANOS) / 2);
    }

    private long slowestRecentProbeNanos() {
        return context.nanoTime() - slowestProbeAtNanos < SLOW_PROBE_MEMORY_NANOS ? slowestProbeNanos : 0;
    }

    /** Nothing moves to another node while this one responds on some of its connections. */
    private boolean needsConnection() {
        return status != Status.SILENT || !inFlight.keySet().stream().allMatch(InFlight::hasAlternative);
    }

    /** Returns true if the node has responded lately, even if only to say that it cannot serve. */
    boolean isResponsive() {
        return everResponded && status != Status.SILENT && context.nanoTime() - lastResponseNanos < REPLACE_MIN_NANOS;
    }

    private synchronized void countSilence() {
        long bytes = channels.bytesReceived();
        boolean hasProgressed = bytes != bytesAtLastTick;
        bytesAtLastTick = bytes;
        // The node is alive even if the probe's response is waiting behind these bytes.
        if (hasProgressed && status == Status.SILENT && silentTicks > 0) {
            status = Status.SUSPECT;
        }
        silentTicks = hasProgressed || !probing ? 0 : silentTicks + 1;
        // The probe timeout adapts to the measured latency.
        if (silentTicks * TICK_NANOS >= context.latency().timeoutNanos(TIMEOUT_MIN_NANOS)) {
            status = Status.SILENT;
        }
    }

    private boolean isProbeDue() {
        long now = context.nanoTime();
        long sinceProbe = now - lastProbeNanos;
        long streamPauseNanos = Math.max(streamIntervalNanos, queueingPauseNanos);
        return inFlight.entrySet().stream()
                .anyMatch(waiter -> Math.min(now - waiter.getValue(), sinceProbe)
                        >= (waiter.getKey().isStream() ? streamPauseNanos : CALL_INTERVAL_NANOS));
    }

    private void probe() {
        long now = context.nanoTime();
        synchronized (this) {
            if (probing || nextProbeNanos - now > 0) {
                return;
            }
            probing = true;
            silentTicks = 0;
            lastProbeNanos = now;
        }
        prober.probe(this::onProbeResult);
    }

    private synchronized void onProbeResult(ProbeResult result) {
        long now = context.nanoTime();
        probing = false;
        status = result.status();
        if (status != Status.SILENT) {
            recordProbeTime(now - lastProbeNanos);
            lastResponseNanos = now;
            everResponded = true;
            streamIntervalNanos = Math.max(STREAM_INTERVAL_NANOS, result.intervalNanos());
        }
        if (status == Status.SERVING) {
            failures = 0;
            confirmedUntilNanos = now + PROBE_VALIDITY_NANOS;
            // Limit the probe rate, in case the node passes its probes but fails every call.
            nextProbeNanos = now + TICK_NANOS;
        } else {
            nextProbeNanos = now + Math.max(result.intervalNanos(), Backoff.nanos(context.retryPolicy(), failures));
            // The count is the exponent of the backoff, so cap it.
            failures = Math.min(failures + 1, 62);
        }
    }

    private void recordProbeTime(long tookNanos) {
        long now = context.nanoTime();
        context.latency().add(tookNanos);
        if (tookNanos > slowestRecentProbeNanos()) {
            slowestProbeNanos = tookNanos;
            slowestProbeAtNanos = now;
        }
        // The fastest probe shows the distance. One slow probe is no sign of a queue.
        if (tookNanos <= fastestProbeNanos || now - fastestProbeAtNanos >= FASTEST_PROBE_MEMORY_NANOS) {
            fastestProbeNanos = tookNanos;
            fastestProbeAtNanos = now;
        }
        long queuedNanos = Math.min(tookNanos, previousProbeNanos) - fastestProbeNanos;
        queueingPauseNanos = Math.min(QUEUEING_FACTOR * queuedNanos, QUEUEING_PAUSE_MAX_NANOS);
        previousProbeNanos = tookNanos;
    }
}
