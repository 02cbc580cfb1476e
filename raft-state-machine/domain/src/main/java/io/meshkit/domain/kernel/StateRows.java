package io.meshkit.domain.kernel;

import com.google.protobuf.InvalidProtocolBufferException;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.Overlay;
import io.meshkit.domain.rows.Tables;
import io.meshkit.storage.ForwardingView;
import io.meshkit.storage.StorageException;
import io.meshkit.storage.StoreView;
import io.meshkit.storage.WriteBatch;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.PartialEntryRow;
import io.meshkit.v1.RegistryCounters;
import io.meshkit.v1.StateRow;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the bookkeeping rows of the meta table: the state row (revision, counts and other global metadata),
 * the position of the last applied Raft log entry, and the progress within an entry that is applied in parts.
 */
public final class StateRows {
    public static final int HASH_BYTES = 32;

    static final byte[] STATE_KEY = "state".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] POSITION_KEY = "position".getBytes(StandardCharsets.US_ASCII);

    private static final byte[] PARTIAL_KEY = "partial-entry".getBytes(StandardCharsets.US_ASCII);

    private StateRows() {}

    /** Wraps the view so that its state row is parsed only once. The view must not change afterwards. */
    public static StoreView cachingStateRow(StoreView view) {
        return withStateRow(view, read(view));
    }

    /** Wraps the view so that it uses the given state row. The view must not change afterwards. */
    public static StoreView withStateRow(StoreView view, StateRow state) {
        return new ViewWithStateRow(view, state);
    }

    private static final class ViewWithStateRow extends ForwardingView {
        private final StateRow state;

        ViewWithStateRow(StoreView view, StateRow state) {
            super(view);
            this.state = state;
        }
    }

    /**
     * Returns the state row, or an empty one for a new store.
     *
     * @throws StorageException if it cannot be parsed
     */
    public static StateRow read(StoreView view) {
        if (view instanceof ViewWithStateRow cached) {
            return cached.state;
        }
        byte[] row = view.get(Tables.META, STATE_KEY);
        if (row == null) {
            return StateRow.getDefaultInstance();
        }
        try {
            return StateRow.parseFrom(row);
        } catch (InvalidProtocolBufferException e) {
            throw new StorageException("failed to parse the registry's metadata in the store", e);
        }
    }

    /** Returns the hash of the newest audit entry: 32 bytes, all zero before the first revision. */
    public static byte[] chainHash(StateRow row) {
        return row.getChainHash().isEmpty()
                ? new byte[HASH_BYTES]
                : row.getChainHash().toByteArray();
    }

    /** Returns the highest revision, lease id and epochs (fencing tokens) that the registry has issued. */
    public static RegistryCounters issuedCounters(StoreView view) {
        return StateCounters.read(view).issuedCounters();
    }

    /** Returns the oldest revision whose audit entry is kept, ≥ 1; the newest revision plus one if none is kept. */
    public static long oldestRetainedRevision(StateRow row) {
        return Math.max(1, row.getAuditOldestRevision());
    }

    /**
     * Returns the oldest revision that a watch or a historical read can use. After a restore, older audit entries may
     * still exist, but replaying them would not produce the restored records.
     */
    public static long oldestWatchableRevision(StateRow row) {
        return Math.max(oldestRetainedRevision(row), row.getLowWatermarkRevision());
    }

    /** Returns an error while a backup is being restored, otherwise null. */
    public static @Nullable ErrorDetail checkNotRestoring(StateRow row) {
        return row.hasRestore() ? Restoration.checkNotRestoring(row.getRestore()) : null;
    }

    /** Writes the state row with an earlier revision into the overlay that serves a historical read. */
    public static void putRevision(Overlay historicalView, StateRow state, long revision) {
        historicalView.put(
                Tables.META,
                STATE_KEY,
                Bytes.of(state.toBuilder().setRevision(revision).build()));
    }

    public static void putState(WriteBatch batch, StateRow state) {
        batch.put(Tables.META, STATE_KEY, Bytes.of(state));
    }

    /** Returns how many commands of the log entry are already applied; 0 unless it is being applied in parts. */
    public static int commandsApplied(StoreView view, long index) {
        byte[] row = index == 0 ? null : view.get(Tables.META, PARTIAL_KEY);
        if (row == null) {
            return 0;
        }
        PartialEntryRow partial = Bytes.parse(PartialEntryRow.parser(), row);
        return partial.getIndex() == index ? partial.getCommands() : 0;
    }

    /** Returns true if the view shows only the first commands of a log entry. */
    public static boolean hasPartialEntry(StoreView view) {
        return view.get(Tables.META, PARTIAL_KEY) != null;
    }

    /** Records how many commands of a partly applied entry are done. Pass 0 once the entry is complete. */
    static void putCommandsApplied(Overlay overlay, long index, int commandCount) {
        if (commandCount == 0) {
            overlay.delete(Tables.META, PARTIAL_KEY);
        } else {
            overlay.put(
                    Tables.META,
                    PARTIAL_KEY,
                    Bytes.of(PartialEntryRow.newBuilder()
                            .setIndex(index)
                            .setCommands(commandCount)
                            .build()));
        }
    }

    /** Returns the term and index of the last applied entry. */
    public static Optional<long[]> position(StoreView view) {
        byte[] row = view.get(Tables.META, POSITION_KEY);
        if (row == null) {
            return Optional.empty();
        }
        ByteBuffer buffer = ByteBuffer.wrap(row);
        return Optional.of(new long[] {buffer.getLong(), buffer.getLong()});
    }

    public static void putPosition(WriteBatch batch, long term, long index) {
        batch.put(
                Tables.META,
                POSITION_KEY,
                ByteBuffer.allocate(16).putLong(term).putLong(index).array());
    }
}
