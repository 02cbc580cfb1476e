package io.meshkit.domain.budget;

import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.StoreView;
import io.meshkit.storage.Table;
import org.jspecify.annotations.Nullable;

/**
 * A store view that charges every row that is read, for example to a command's {@link Budget}.
 */
public record MeteredView(StoreView view, Meter budget) implements StoreView {
    /** Receives the charges, and throws to stop the reader. */
    public interface Meter {
        void chargeRead(long bytes);

        /** Called in addition for the row of a config document. */
        default void chargeDocument(byte[] row) {}
    }

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
        budget.chargeRead(Budget.ROW_BYTES);
        byte[] row = view.get(table, key);
        return row == null ? null : chargeRow(row, table.equals(Tables.RECORDS) && isConfig(key));
    }

    @Override
    public Cursor scan(Table table, byte[] from, byte @Nullable [] to) {
        return new MeteredCursor(this, table, view.scan(table, from, to));
    }

    @Override
    public Cursor scanDescending(Table table, byte[] from, byte @Nullable [] to) {
        return new MeteredCursor(this, table, view.scanDescending(table, from, to));
    }

    private byte[] chargeRow(byte[] row, boolean isConfig) {
        budget.chargeRead(row.length);
        if (isConfig) {
            budget.chargeDocument(row);
        }
        return row;
    }

    private static boolean isConfig(byte[] key) {
        return key[0] == RowKeys.CONFIG;
    }

    private record MeteredCursor(MeteredView meter, Table table, Cursor rows) implements Cursor {
        @Override
        public boolean next() {
            meter.budget.chargeRead(Budget.ROW_BYTES);
            return rows.next();
        }

        @Override
        public byte[] key() {
            return rows.key();
        }

        @Override
        public byte[] value() {
            return meter.chargeRow(rows.value(), table.equals(Tables.RECORDS) && isConfig(rows.key()));
        }

        @Override
        public void close() {
            rows.close();
        }
    }
}
