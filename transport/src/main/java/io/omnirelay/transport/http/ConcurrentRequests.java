package io.omnirelay.transport.http;

import io.omnirelay.transport.internal.call.SharedPool;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the number of requests, REST and gRPC together, that the server processes concurrently. A request that gets no
 * slot is rejected as OVERLOADED. Thread-safe.
 */
public final class ConcurrentRequests {
    private final int max;
    private final AtomicInteger count = new AtomicInteger();

    public ConcurrentRequests(int max) {
        this.max = max;
    }

    /**
     * Takes a slot and returns true if one is free. When the server is nearly full, only connections with few requests
     * in flight get one.
     *
     * @param connectionCount the connection's counter of requests in flight; pass it to {@link #end(AtomicLong)}
     *     afterwards
     */
    public boolean tryBegin(AtomicLong connectionCount) {
        if (!SharedPool.isWithinFairShare(max, count.incrementAndGet(), connectionCount.incrementAndGet())) {
            end(connectionCount);
            return false;
        }
        return true;
    }

    public void end(AtomicLong connectionCount) {
        connectionCount.decrementAndGet();
        count.decrementAndGet();
    }
}
