package io.meshkit.raft;

import io.meshkit.domain.LogPosition;
import io.meshkit.storage.StorageException;
import io.meshkit.storage.StoreView;
import io.meshkit.storage.Table;
import io.meshkit.storage.WriteBatch;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads and writes the store row that records the position of the last applied Raft log entry; a restart resumes after
 * that position. The row is written in the same batch as the entry's own changes, so it always matches the state.
 */
public final class AppliedRow {
    public static final Table TABLE = new Table("raft");

    /** The position before the first entry. */
    public static final LogPosition NONE = new LogPosition(0, -1);

    private static final byte[] KEY = "applied".getBytes(StandardCharsets.US_ASCII);
    private static final int BYTES = 2 * Long.BYTES;

    private AppliedRow() {}

    /** Returns the state machine's tables plus the table that holds this row. */
    public static List<Table> addTableTo(List<Table> tables) {
        if (tables.contains(TABLE)) {
            throw new IllegalArgumentException("the state must not use the replica's table " + TABLE.name());
        }
        List<Table> allTables = new ArrayList<>(tables);
        allTables.add(TABLE);
        return List.copyOf(allTables);
    }

    public static void put(WriteBatch batch, LogPosition position) {
        byte[] value = ByteBuffer.allocate(BYTES)
                .putLong(position.term())
                .putLong(position.index())
                .array();
        batch.put(TABLE, KEY, value);
    }

    /** Returns the stored position, or {@link #NONE} if the store is empty. */
    public static LogPosition read(StoreView view) {
        byte[] value = view.get(TABLE, KEY);
        if (value == null) {
            return NONE;
        }
        if (value.length != BYTES) {
            throw new StorageException("the store's record of the last applied log index has " + value.length
                    + " bytes instead of " + BYTES);
        }
        ByteBuffer buffer = ByteBuffer.wrap(value);
        return new LogPosition(buffer.getLong(), buffer.getLong());
    }
}
