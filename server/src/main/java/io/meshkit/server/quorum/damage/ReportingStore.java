package io.meshkit.server.quorum.damage;

import io.meshkit.raft.FatalHandler;
import io.meshkit.raft.StoreOpener;
import io.meshkit.storage.CorruptionException;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.ForwardingStore;
import io.meshkit.storage.OrderedStore;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.storage.Table;
import io.meshkit.storage.WriteBatch;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A store wrapper that reports every {@link CorruptionException} to the node's {@link FatalHandler} before rethrowing
 * it, so that repair starts even if the caller swallows the exception.
 */
public final class ReportingStore extends ForwardingStore {

    private final FatalHandler fatalHandler;

    private ReportingStore(OrderedStore store, FatalHandler fatalHandler) {
        super(store);
        this.fatalHandler = fatalHandler;
    }

    /** Wraps the stores that the opener opens, except a checkpoint being fetched, whose damage is not this member's. */
    public static StoreOpener around(StoreOpener opener, FatalHandler fatalHandler) {
        return (directory, tables) -> directory.endsWith(StoreOpener.FETCH_DIRECTORY)
                ? opener.open(directory, tables)
                : new ReportingStore(opener.open(directory, tables), fatalHandler);
    }

    private <T> T call(Supplier<T> operation) {
        try {
            return operation.get();
        } catch (CorruptionException e) {
            throw report(e);
        }
    }

    private void run(Runnable operation) {
        try {
            operation.run();
        } catch (CorruptionException e) {
            throw report(e);
        }
    }

    private CorruptionException report(CorruptionException damage) {
        fatalHandler.corrupted(damage);
        return damage;
    }

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
        try {
            return super.get(table, key);
        } catch (CorruptionException e) {
            throw report(e);
        }
    }

    @Override
    public Cursor scan(Table table, byte[] from, byte @Nullable [] to) {
        return new ReportingCursor(call(() -> super.scan(table, from, to)));
    }

    @Override
    public Cursor scanDescending(Table table, byte[] from, byte @Nullable [] to) {
        return new ReportingCursor(call(() -> super.scanDescending(table, from, to)));
    }

    @Override
    public StoreSnapshot snapshot() {
        return new ReportingSnapshot(super.snapshot());
    }

    @Override
    public void write(WriteBatch batch) {
        run(() -> super.write(batch));
    }

    @Override
    public void flush() {
        run(super::flush);
    }

    @Override
    public void checkpoint(Path directory) {
        run(() -> super.checkpoint(directory));
    }

    private final class ReportingSnapshot implements StoreSnapshot {
        private final StoreSnapshot snapshot;

        ReportingSnapshot(StoreSnapshot snapshot) {
            this.snapshot = snapshot;
        }

        @Override
        public byte @Nullable [] get(Table table, byte[] key) {
            try {
                return snapshot.get(table, key);
            } catch (CorruptionException e) {
                throw report(e);
            }
        }

        @Override
        public Cursor scan(Table table, byte[] from, byte @Nullable [] to) {
            return new ReportingCursor(call(() -> snapshot.scan(table, from, to)));
        }

        @Override
        public Cursor scanDescending(Table table, byte[] from, byte @Nullable [] to) {
            return new ReportingCursor(call(() -> snapshot.scanDescending(table, from, to)));
        }

        @Override
        public Object contentId() {
            return snapshot.contentId();
        }

        @Override
        public void close() {
            snapshot.close();
        }
    }

    private final class ReportingCursor implements Cursor {
        private final Cursor cursor;

        ReportingCursor(Cursor cursor) {
            this.cursor = cursor;
        }

        @Override
        public boolean next() {
            try {
                return cursor.next();
            } catch (CorruptionException e) {
                throw report(e);
            }
        }

        @Override
        public byte[] key() {
            return cursor.key();
        }

        @Override
        public byte[] value() {
            return cursor.value();
        }

        @Override
        public void close() {
            cursor.close();
        }
    }
}
