package io.omnirelay.transport.http;

import io.omnirelay.transport.TransportLimits;
import io.omnirelay.transport.internal.call.ClientPools;
import io.omnirelay.transport.internal.call.SharedPool;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The server-wide memory budget for request bodies and open streams, shared by all listeners so that clients cannot
 * exhaust the heap. Listeners charge memory per connection through {@link #pools}; other code can reserve bytes with
 * {@link #tryAcquire}. Thread-safe.
 */
public final class BodyBudget {
    private static final int NO_EXEMPT_BYTES = 0;

    private final ClientPools pools;

    /** The reservation behind {@link #tryAcquire}, which belongs to no connection and is never evicted. */
    private final SharedPool.Claim sharedClaim;

    public BodyBudget(long bytesMax) {
        this(ClientPools.of(bytesMax, ClientPools.defaultBytes()));
    }

    public BodyBudget(TransportLimits limits) {
        this(ClientPools.of(limits.requestBodyBytesInFlightMax(), limits.streamBytesMax()));
    }

    private BodyBudget(ClientPools pools) {
        this.pools = pools;
        // A pinned claim is never evicted.
        Runnable onEvicted = () -> {};
        this.sharedClaim = pools.requests().claim(new AtomicLong(), NO_EXEMPT_BYTES, onEvicted);
        sharedClaim.pin();
    }

    /** Returns the memory pools that the listeners charge. Their type is not public API. */
    public ClientPools pools() {
        return pools;
    }

    /** Reserves the bytes and returns true if they fit. The caller must then {@link #release} them. */
    public boolean tryAcquire(long bytes) {
        return bytes <= pools.requests().capacity() - used() && sharedClaim.tryAdd(bytes);
    }

    public void release(long bytes) {
        sharedClaim.subtract(bytes);
    }

    /** Returns the bytes currently charged for requests. */
    public long used() {
        return pools.requests().used();
    }
}
