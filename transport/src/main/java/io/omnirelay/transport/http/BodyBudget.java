package io.omnirelay.transport.http;

import io.omnirelay.transport.TransportLimits;
import io.omnirelay.transport.internal.call.ClientPools;
import io.omnirelay.transport.internal.call.SharedPool;
import java.util.concurrent.atomic.AtomicLong;

/** Bounds the memory of all requests and streams of a server. Thread: any. */
public final class BodyBudget {
    private final ClientPools pools;

    /** Holds the bytes that belong to no connection. */
    private final SharedPool.Claim direct;

    public BodyBudget(long bytesMax) {
        this(ClientPools.of(bytesMax, ClientPools.defaultBytes()));
    }

    public BodyBudget(TransportLimits limits) {
        this(ClientPools.of(limits.requestBodyBytesInFlightMax(), limits.streamBytesMax()));
    }

    private BodyBudget(ClientPools pools) {
        this.pools = pools;
        this.direct = pools.requests().claim(new AtomicLong(), 0, () -> {});
        direct.pin();
    }

    /** For the listeners of the transport; the result is not public API. */
    public ClientPools pools() {
        return pools;
    }

    /** True if the bytes fit; then {@link #release} must give them back. */
    public boolean tryAcquire(long bytes) {
        return bytes <= pools.requests().capacity() - used() && direct.tryAdd(bytes);
    }

    public void release(long bytes) {
        direct.subtract(bytes);
    }

    /** The bytes of requests that are held. */
    public long used() {
        return pools.requests().used();
    }
}
