package io.omnirelay.transport.internal.call;

/**
 * The two memory pools that bound what one server holds on behalf of its clients, across all its ports. When a pool is
 * nearly full, it evicts (aborts) streams of the connections that use the most.
 *
 * @param requests the pool for request bytes, and for the objects that they are parsed into
 * @param streams the pool for open streams, their headers, and unread output that the service does not limit itself
 */
public record ClientPools(SharedPool requests, SharedPool streams) {

    public static ClientPools of(long requestBytesMax, long streamBytesMax) {
        // Running requests cannot be evicted, so one connection may use only half of the request pool.
        long requestBytesPerConnection = requestBytesMax / 2;
        long requestBytesNeverEvicted = requestBytesMax / 128;
        long streamBytesPerConnection = streamBytesMax;
        long streamBytesNeverEvicted = 0;
        return new ClientPools(
                new SharedPool(requestBytesMax, requestBytesPerConnection, requestBytesNeverEvicted),
                new SharedPool(streamBytesMax, streamBytesPerConnection, streamBytesNeverEvicted));
    }
}
