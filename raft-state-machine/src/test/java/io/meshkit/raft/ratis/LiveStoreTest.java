package io.meshkit.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.raft.TestState;
import io.meshkit.storage.OrderedStore;
import io.meshkit.storage.StorageException;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.storage.WriteBatch;
import io.meshkit.storage.memory.MemoryStore;
import io.meshkit.storage.rocksdb.RocksDbStore;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LiveStoreTest {
    private static final byte[] KEY = "k".getBytes(StandardCharsets.UTF_8);

    private final AtomicInteger closedFirst = new AtomicInteger();
    private final AtomicInteger closedSecond = new AtomicInteger();
    private final LiveStore live = new LiveStore(store("old"));

    @Test
    void readersOfAReplacedStore_keepTheirViewAndTheLastOneClosesIt() {
        StoreSnapshot one = live.snapshot();
        StoreSnapshot two = live.snapshot();
        live.replace(store("new"), closedFirst::incrementAndGet);
        assertThat(value(one)).isEqualTo("old");
        one.close();
        one.close();
        assertThat(closedFirst).hasValue(0);
        assertThat(value(two)).isEqualTo("old");
        two.close();
        assertThat(closedFirst).hasValue(1);
        try (StoreSnapshot three = live.snapshot()) {
            assertThat(value(three)).isEqualTo("new");
        }
    }

    @Test
    void storeWithoutReaders_isClosedWhenReplaced() {
        live.replace(store("new"), closedFirst::incrementAndGet);
        assertThat(closedFirst).hasValue(1);
    }

    @Test
    void replacedWhileUsed_isClosedAfterwards() {
        live.withStore(store -> {
            live.replace(store("new"), closedFirst::incrementAndGet);
            assertThat(closedFirst).hasValue(0);
            assertThat(store.get(TestState.ROWS, KEY)).isNotNull();
        });
        assertThat(closedFirst).hasValue(1);
    }

    @Test
    void replacedWhileVerified_isClosedAndTheNewOneIsVerified(@TempDir Path directory) {
        RocksDbStore next = RocksDbStore.open(directory.resolve("next"), List.of(TestState.ROWS));
        live.replace(RocksDbStore.open(directory.resolve("old"), List.of(TestState.ROWS)), () -> {});
        List<Integer> closedAtEachPiece = new ArrayList<>();

        live.verify(bytes -> {
            if (closedAtEachPiece.isEmpty()) {
                live.replace(next, closedSecond::incrementAndGet);
            }
            closedAtEachPiece.add(closedSecond.get());
        });
        live.close();

        assertThat(closedAtEachPiece).containsExactly(0, 1);
    }

    @Test
    void closed_refusesReaders() {
        live.close();
        live.close();
        assertThat(live.isClosed()).isTrue();
        assertThatThrownBy(live::snapshot).isInstanceOf(StorageException.class);
    }

    private static OrderedStore store(String value) {
        MemoryStore store = MemoryStore.create(List.of(TestState.ROWS));
        store.write(new WriteBatch().put(TestState.ROWS, KEY, value.getBytes(StandardCharsets.UTF_8)));
        return store;
    }

    private static String value(StoreSnapshot view) {
        return new String(view.get(TestState.ROWS, KEY), StandardCharsets.UTF_8);
    }
}
