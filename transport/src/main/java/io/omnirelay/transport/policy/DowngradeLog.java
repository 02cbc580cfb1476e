package io.omnirelay.transport.policy;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * An in-memory log of the recent calls that the transport policy refused or counted as downgrades (allowed, but not on
 * a preferred transport or encoding), so that operators can find their source.
 *
 * <p>Calls with the same endpoint, transport, encoding and reason produce at most one event per {@link #GATHER_MS}, so
 * that a busy client cannot displace the others; the next event includes their count. Thread-safe.
 */
public final class DowngradeLog {
    /** The number of events retained; the oldest is dropped first. */
    public static final int EVENTS_MAX = 1_024;

    /** The minimum interval between events of the same kind. */
    public static final long GATHER_MS = 10_000;

    private final LongSupplier clockMs;
    private final ArrayDeque<Event> events = new ArrayDeque<>();
    private final Map<Kind, Tally> talliesByKind = new HashMap<>();
    private long lastId;

    private record Kind(String endpoint, Way way, String reason, boolean refused) {}

    private static final class Tally {
        private long lastEventMs;
        private long calls;
    }

    /**
     * One logged downgrade or refusal.
     *
     * @param id consecutive, starting at 1
     * @param timeMs Unix time in milliseconds
     * @param way the call's transport and encoding
     * @param reason one of the values of {@link io.omnirelay.transport.DowngradeHeader}
     * @param refused whether the policy refused the call
     * @param remote the client's host
     * @param calls this call plus those of the same kind since the last such event
     */
    public record Event(
            long id,
            long timeMs,
            String endpoint,
            Way way,
            String reason,
            boolean refused,
            String remote,
            long calls) {}

    /** Creates a log whose clock returns Unix time in milliseconds. */
    public DowngradeLog(LongSupplier clockMs) {
        this.clockMs = clockMs;
    }

    synchronized void add(String endpoint, Way way, String reason, boolean refused, String remote) {
        long now = clockMs.getAsLong();
        Tally tally = talliesByKind.computeIfAbsent(new Kind(endpoint, way, reason, refused), kind -> new Tally());
        tally.calls++;
        if (tally.lastEventMs != 0 && now - tally.lastEventMs < GATHER_MS) {
            return;
        }
        events.addLast(new Event(++lastId, now, endpoint, way, reason, refused, remote, tally.calls));
        tally.lastEventMs = now;
        tally.calls = 0;
        if (events.size() > EVENTS_MAX) {
            events.removeFirst();
        }
    }

    /** Returns at most {@code max} events whose id is greater than the given one, oldest first. */
    public synchronized List<Event> after(long id, int max) {
        return events.stream().filter(event -> event.id() > id).limit(max).toList();
    }

    /** Returns the id of the last event, or 0 if there is none. */
    public synchronized long lastId() {
        return lastId;
    }
}
