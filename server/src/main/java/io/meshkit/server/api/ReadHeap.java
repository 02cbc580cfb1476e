package io.meshkit.server.api;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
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
        throw heldBytes > BYTES_MAX
                ? RegistryException.of(
                        ErrorCode.LIMIT_EXCEEDED,
                        "the request needs to load more than " + (BYTES_MAX >> 20)
                                + " MiB of records, a sixth of this node's heap",
                        "Use a paged list, remove or shrink some of these records, or increase the node's heap.")
                : RegistryException.of(
                        ErrorCode.OVERLOADED,
                        "concurrent large reads have reached their memory limit of " + (BYTES_MAX >> 20)
                                + " MiB, a sixth of this node's heap",
                        "Retry later.");
    }

    private static long counted(long bytes) {
        return bytes > SMALL_BYTES_MAX ? bytes : 0;
    }

    @Override
    public void close() {
        hold(-heldBytes);
    }
}
