package io.meshkit.domain.rows;

import io.meshkit.storage.Table;
import java.util.List;

/**
 * The tables of the key-value store that holds the registry's state. {@link RowKeys} defines their keys.
 *
 * <p>There are few on purpose: each is a RocksDB column family, with its own memtable and its own share of every flush.
 */
public final class Tables {
    /** All records: kind, name → record. */
    public static final Table RECORDS = new Table("records");
    /**
     * Secondary indexes: the key holds everything, and the value is empty. A "scattered" table is one of many small
     * rows that are inserted in random order.
     */
    public static final Table INDEX = Table.scattered("index");
    /** Revision → audit entry, which is also the change feed (docs/adr/state-machine.md). */
    public static final Table JOURNAL = Table.appended("journal");
    /** Shard, revision → the shard's change at that revision. Also old versions of config documents. */
    public static final Table HISTORY = Table.scattered("history");
    /** Request id, principal → the outcome of a mutation, kept to answer retries. */
    public static final Table DEDUPE = Table.appended("dedupe");
    /**
     * An index of {@link #DEDUPE}, keyed by expiry time and row key. It is a separate table so that both are
     * append-only in key order, which spares RocksDB from searching and rewriting older files
     * (docs/adr/state-machine.md).
     */
    public static final Table DEDUPE_EXPIRY = Table.appended("dedupe-expiry");
    /** Lease id → lease. */
    public static final Table LEASES = new Table("leases");
    /** Global metadata, such as the revision and the log position, and small auxiliary rows. */
    public static final Table META = new Table("meta");

    /** All tables, in the order in which a batch writes them. */
    public static final List<Table> ALL =
            List.of(RECORDS, INDEX, JOURNAL, HISTORY, DEDUPE, DEDUPE_EXPIRY, LEASES, META);

    private static final Table[] BY_INDEX = ALL.toArray(Table[]::new);
    static final int COUNT = BY_INDEX.length;

    private Tables() {}

    /**
     * Returns the table's position in {@link #ALL}.
     *
     * @throws IllegalArgumentException if it is no table of the registry
     */
    static int indexOf(Table table) {
        for (int i = 0; i < COUNT; i++) {
            // Compare by identity first, which nearly always matches. Comparing names would noticeably slow down
            // mutations.
            if (BY_INDEX[i] == table) {
                return i;
            }
        }
        int index = ALL.indexOf(table);
        if (index < 0) {
            throw new IllegalArgumentException("not a table of the registry: " + table.name());
        }
        return index;
    }
}
