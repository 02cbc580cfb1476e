package io.meshkit.storage;

import java.nio.file.Path;
import java.util.function.LongConsumer;

/**
 * A base class for decorators of an {@link OrderedStore}. It forwards every call that a subclass does not override, and
 * is as thread-safe as the store it wraps.
 */
public abstract class ForwardingStore extends ForwardingView implements OrderedStore {
    private final OrderedStore store;

    protected ForwardingStore(OrderedStore store) {
        super(store);
        this.store = store;
    }

    @Override
    public void write(WriteBatch batch) {
        store.write(batch);
    }

    @Override
    public StoreSnapshot snapshot() {
        return store.snapshot();
    }

    @Override
    public void flush() {
        store.flush();
    }

    @Override
    public void checkpoint(Path directory) {
        store.checkpoint(directory);
    }

    @Override
    public void verify(LongConsumer bytesRead) {
        store.verify(bytesRead);
    }

    @Override
    public void purgeOldValues(long request) {
        store.purgeOldValues(request);
    }

    @Override
    public long lastPurge() {
        return store.lastPurge();
    }

    @Override
    public long compactionBytes() {
        return store.compactionBytes();
    }

    @Override
    public void close() {
        store.close();
    }
}
