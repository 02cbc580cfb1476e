package io.omnirelay.transport.http;

import io.meshkit.api.RegistryException;
import io.omnirelay.transport.internal.call.SharedPool;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the number of requests, REST and gRPC together, that the server processes concurrently. A request that gets no
 * slot is rejected as OVERLOADED. Thread-safe.
 */
public final class InFlight {
    private final int max;
    private final AtomicInteger count = new AtomicInteger();

    public InFlight(int max) {
        this.max = max;
    }

    /** Takes a slot and returns true if one is free. The caller must then call {@link #end}. */
    public boolean tryBegin() {
        if (count.incrementAndGet() > max) {
            count.decrementAndGet();
            return false;
        }
        return true;
    }

    /**
     * Like {@link #tryBegin()}, but when the server is nearly full, only connections with few requests in flight get a
     * slot.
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

    /** Takes a slot even if none is free, for a request that had released its slot temporarily. */
    public void begin() {
        count.incrementAndGet();
    }

    public void end() {
        count.decrementAndGet();
    }

    public int count() {
        return count.get();
    }

    /** Returns the error for a request that got no slot. */
    public static RegistryException overloaded(String message) {
        return HttpErrors.overloaded(message);
    }
}
