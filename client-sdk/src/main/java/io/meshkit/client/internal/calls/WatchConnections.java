package io.meshkit.client.internal.calls;

import io.grpc.Channel;
import io.meshkit.client.TransportKind;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;

/**
 * Spreads a client's watches over connections to one node, which allows 256 streams on each. The first few watches
 * share the connection of the calls, so that a typical application needs only one. The others get connections of their
 * own, and so cannot use up the streams that calls need. Thread-safe.
 */
public final class WatchConnections {
    static final int SHARED_STREAMS_MAX = 16;

    /** Leaves room for cancelled streams that the node has not closed yet. */
    static final int STREAMS_MAX = 200;

    /** For each transport, the number of watches on each connection. The first connection is that of the calls. */
    private final Map<TransportKind, List<AtomicInteger>> streamCounts = new EnumMap<>(TransportKind.class);

    /** A stream on one connection. */
    public static final class Reservation {
        private final Channel channel;
        private final AtomicInteger streamCount;
        private final AtomicBoolean released = new AtomicBoolean();

        private Reservation(Channel channel, AtomicInteger streamCount) {
            this.channel = channel;
            this.streamCount = streamCount;
        }

        public Channel channel() {
            return channel;
        }

        /** Idempotent. */
        public void release() {
            if (released.compareAndSet(false, true)) {
                streamCount.decrementAndGet();
            }
        }
    }

    /** Reserves a stream on the first connection that has room, and gets its channel by the connection's index. */
    synchronized Reservation reserve(TransportKind kind, IntFunction<Channel> channels) {
        List<AtomicInteger> counts = streamCounts.computeIfAbsent(kind, _ -> new ArrayList<>());
        for (int index = 0; ; index++) {
            if (index == counts.size()) {
                counts.add(new AtomicInteger());
            }
            AtomicInteger count = counts.get(index);
            if (count.get() < (index == 0 ? SHARED_STREAMS_MAX : STREAMS_MAX)) {
                Channel channel = channels.apply(index);
                count.incrementAndGet();
                return new Reservation(channel, count);
            }
        }
    }
}
