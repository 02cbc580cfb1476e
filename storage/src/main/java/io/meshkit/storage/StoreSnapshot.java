package io.meshkit.storage;

/** A view that later writes do not affect. Thread: any number. Must be closed. */
public interface StoreSnapshot extends StoreView, AutoCloseable {
    /** Equal only for snapshots of one store with no write between them, though not for all such. It outlives the snapshot. */
    default Object contentId() {
        return new Object();
    }

    @Override
    void close();
}
