package io.meshkit.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.kernel.StateRows;
import io.meshkit.storage.OrderedStore;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.storage.WriteBatch;
import io.meshkit.storage.rocksdb.RocksDbStore;
import io.meshkit.v1.StateRow;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StateRowCacheTest {
    private final StateRowCache last = new StateRowCache();

    @TempDir
    Path root;

    private OrderedStore storeAt(long revision) {
        OrderedStore store = RocksDbStore.open(root.resolve("db-" + revision), RegistryStateMachine.TABLES);
        write(store, revision);
        return store;
    }

    private static void write(OrderedStore store, long revision) {
        WriteBatch batch = new WriteBatch();
        StateRows.putState(batch, StateRow.newBuilder().setRevision(revision).build());
        store.write(batch);
    }

    private StateRow row(OrderedStore store) {
        try (StoreSnapshot snapshot = store.snapshot()) {
            return StateMeta.row(last.wrap(snapshot));
        }
    }

    @Test
    void readsBetweenTwoWrites_shareTheRow() {
        try (OrderedStore store = storeAt(1)) {
            assertThat(row(store)).isSameAs(row(store));
        }
    }

    @Test
    void olderAndNewerSnapshot_eachHasItsOwn() {
        try (OrderedStore store = storeAt(1);
                StoreSnapshot older = store.snapshot()) {
            assertThat(row(store).getRevision()).isEqualTo(1);
            write(store, 2);
            assertThat(row(store).getRevision()).isEqualTo(2);
            assertThat(StateMeta.revision(last.wrap(older))).isEqualTo(1);
            assertThat(row(store).getRevision()).isEqualTo(2);
        }
    }

    /** As after a checkpoint has been installed. */
    @Test
    void anotherStoreWithAsManyWrites_hasItsOwn() {
        try (OrderedStore store = storeAt(1);
                OrderedStore other = storeAt(9)) {
            assertThat(row(store).getRevision()).isEqualTo(1);
            assertThat(row(other).getRevision()).isEqualTo(9);
        }
    }
}
