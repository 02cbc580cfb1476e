package io.omnirelay.transport.internal.call;

/**
 * The memory that one server holds for its clients, on all of its ports.
 *
 * @param requests the bytes of requests, and the objects that they are parsed into
 * @param streams  open streams with their headers, and the unread responses that no service counts
 */
public record ClientPools(SharedPool requests, SharedPool streams) {
    /** The default size of each pool: an eighth of the heap. */
    public static long defaultBytes() {
        return Runtime.getRuntime().maxMemory() / 8;
    }

    public static ClientPools of(long requestBytesMax, long streamBytesMax) {
        // Requests that are in progress cannot be evicted. When they fill the pool, a connection that the reserve
        // admits must not be evicted in their place.
        return new ClientPools(
                new SharedPool(requestBytesMax, requestBytesMax / 128), new SharedPool(streamBytesMax, 0));
    }
}
