package io.meshkit.server.rpc;

import io.meshkit.domain.query.ReadMemory;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The heap of one read that collects data from many records. Large reads share a sixth of the heap. Small ones are not
 * counted, so they succeed whatever the others hold. Not thread-safe.
 */
public final class ReadHeap implements ReadMemory, AutoCloseable {
    /** Static, because all nodes in a process share its heap. */
    private static final AtomicLong SHARED_BYTES = new AtomicLong();

    static final long BYTES_MAX = Runtime.getRuntime().maxMemory() / 6;
    private static final long SMALL_BYTES_MAX = BYTES_MAX / 32;

    private long heldBytes;

    @Override
    public void hold(long bytes) {
        long addedBytes = counted(heldBytes + bytes) - counted(heldBytes);
        heldBytes += bytes;
        if (addedBytes == 0 || SHARED_BYTES.addAndGet(addedBytes) <= BYTES_MAX || bytes < 0) {
            return;
        }
        throw heldBytes > BYTES_MAX ? RpcErrors.readTooLarge(BYTES_MAX) : RpcErrors.readMemoryExhausted(BYTES_MAX);
    }

    private static long counted(long bytes) {
        return bytes > SMALL_BYTES_MAX ? bytes : 0;
    }

    @Override
    public void close() {
        hold(-heldBytes);
    }
}
