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
        // Requests that are in progress cannot be evicted, so one connection gets only half of their pool. When they
        // fill it nevertheless, a connection that the reserve admits must not be evicted in their place.
        return new ClientPools(
                new SharedPool(requestBytesMax, requestBytesMax / 2, requestBytesMax / 128),
                new SharedPool(streamBytesMax, streamBytesMax, 0));
    }
}
