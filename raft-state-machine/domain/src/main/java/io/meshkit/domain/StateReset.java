package io.meshkit.domain;

import com.google.protobuf.ByteString;
import io.meshkit.domain.kernel.StateRows;
import io.meshkit.domain.outcomes.OutcomeAccount;
import io.meshkit.domain.rows.KeyRange;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.StoreView;
import io.meshkit.storage.Table;
import io.meshkit.storage.WriteBatch;
import io.meshkit.v1.StateRow;
import java.util.Arrays;
import java.util.List;

/**
 * Resets a registry that several tests share to an earlier state, so that each test starts clean without restarting it.
 * The records are those of the earlier state, and the change history (the journal) is dropped.
 *
 * <p>Revisions, time, lease ids and fencing tokens continue to grow, so none is used twice. A client sees its watch
 * compacted and its newer leases gone, as it would after a long disconnection.
 */
public final class StateReset {
    /**
     * The tables that are copied from the earlier state. The journal and the outcomes stored to deduplicate retried
     * requests are dropped.
     */
    private static final List<Table> COPIED_TABLES = List.of(Tables.RECORDS, Tables.INDEX, Tables.LEASES, Tables.META);

    private StateReset() {}

    /**
     * Returns the batch to write, atomically. Anything cached about the previous state is invalid afterwards.
     *
     * @param earlierState the state to go back to
     * @param currentState the newest state of the same registry
     */
    public static WriteBatch resetTo(StoreView earlierState, StoreView currentState) {
        WriteBatch batch = new WriteBatch();
        Tables.ALL.forEach(table -> clear(batch, table, currentState));
        for (Table table : COPIED_TABLES) {
            try (Cursor rows = earlierState.scan(table, new byte[0], null)) {
                while (rows.next()) {
                    if (!table.equals(Tables.INDEX) || !isJournalIndex(rows.key())) {
                        batch.put(table, rows.key(), rows.value());
                    }
                }
            }
        }
        // These rows count the size of the stored request outcomes, which are dropped.
        KeyRange outcomeAccounts = OutcomeAccount.rows();
        batch.deleteRange(outcomeAccounts.table(), outcomeAccounts.from(), outcomeAccounts.to());
        StateRows.putState(batch, stateRowAfterReset(StateRows.read(earlierState), StateRows.read(currentState)));
        StateMeta.position(currentState).ifPresent(position -> StateMeta.putPosition(batch, position));
        return batch;
    }

    private static void clear(WriteBatch batch, Table table, StoreView currentState) {
        try (Cursor last = currentState.scanDescending(table, new byte[0], null)) {
            if (last.next()) {
                byte[] key = last.key();
                batch.deleteRange(table, new byte[0], Arrays.copyOf(key, key.length + 1));
            }
        }
    }

    private static boolean isJournalIndex(byte[] indexKey) {
        return indexKey[0] == RowKeys.AUDIT_BY_RECORD || indexKey[0] == RowKeys.AUDIT_BY_REQUEST;
    }

    /**
     * Returns the row of registry-wide counters after the reset. It skips one revision, which has no journal row, so
     * that every existing watch is compacted and has to start over.
     */
    private static StateRow stateRowAfterReset(StateRow earlierState, StateRow currentState) {
        long revision = currentState.getRevision() + 1;
        ByteString hash = currentState.getChainHash();
        // lastGrant is the last lease id or fencing token issued. An access revision of 0 means that access control is
        // not set up, so it must stay 0 in that case.
        return earlierState.toBuilder()
                .setRevision(revision)
                .setTimeMs(currentState.getTimeMs())
                .setLastGrant(currentState.getLastGrant())
                .clearJournalGaps()
                .clearRewinds()
                .setChainHash(hash)
                .setAuditBaseHash(hash)
                .setAuditOldestRevision(revision + 1)
                .setLowWatermarkRevision(revision + 1)
                .setJournalBytes(0)
                .clearDedupeSweptKey()
                .clearDedupeUnsweptCommands()
                .setAccessRevision(earlierState.getAccessRevision() == 0 ? 0 : revision)
                .build();
    }
}
