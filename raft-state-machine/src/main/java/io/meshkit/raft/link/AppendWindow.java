package io.meshkit.raft.link;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Limits the entries in flight to a follower that is catching up to what it has acknowledged in the last half second.
 * With more, heartbeats would wait behind them on a slow network, and the appends would time out and be sent again.
 * On a fast network, the limit doubles with each round trip. Thread-safe.
 */
public final class AppendWindow {
    private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long REQUEST_BYTES_MIN = 128 << 10;

    private record Sent(long lastIndex, long bytes) {}

    private record Acknowledged(long atNanos, long bytes) {}

    private final LongSupplier clock;
    private final Deque<Sent> inFlight = new ArrayDeque<>();
    private final Deque<Acknowledged> recent = new ArrayDeque<>();
    private long inFlightBytes;
    private long recentBytes;

    public AppendWindow(LongSupplier clock) {
        this.clock = clock;
    }

    /**
     * Takes the follower's progress into account, and returns true if no more entries may be sent.
     *
     * @param isWaiting false if Ratis waits for no reply, because all appends were answered or have failed
     */
    public synchronized boolean isFull(long matchIndex, boolean isWaiting) {
        long nowNanos = clock.getAsLong();
        while (!inFlight.isEmpty() && inFlight.getFirst().lastIndex() <= matchIndex) {
            long bytes = inFlight.removeFirst().bytes();
            inFlightBytes -= bytes;
            recent.add(new Acknowledged(nowNanos, bytes));
            recentBytes += bytes;
        }
        while (!recent.isEmpty() && nowNanos - recent.getFirst().atNanos() > PERIOD_NANOS) {
            recentBytes -= recent.removeFirst().bytes();
        }
        return isWaiting && inFlightBytes > recentBytes + REQUEST_BYTES_MIN;
    }

    /** Removes the entries that exceed the size of one request, except for the first, and counts the rest as sent. */
    public synchronized void send(AppendEntriesRequestProto.Builder request) {
        List<LogEntryProto> entries = List.copyOf(request.getEntriesList());
        if (entries.isEmpty()) {
            return;
        }
        // Entries that are sent again are no longer in flight from before.
        while (!inFlight.isEmpty()
                && inFlight.getLast().lastIndex() >= entries.getFirst().getIndex()) {
            inFlightBytes -= inFlight.removeLast().bytes();
        }
        long bytesMax = Math.max(REQUEST_BYTES_MIN, recentBytes / 4);
        long bytes = 0;
        int count = 0;
        while (count < entries.size() && bytes < bytesMax) {
            bytes += entries.get(count++).getSerializedSize();
        }
        request.clearEntries().addAllEntries(entries.subList(0, count));
        inFlight.add(new Sent(entries.get(count - 1).getIndex(), bytes));
        inFlightBytes += bytes;
    }
}
