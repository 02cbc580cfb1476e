package io.meshkit.storage.rocksdb;

import static io.meshkit.storage.Bytes.of;
import static io.meshkit.storage.Bytes.rows;
import static io.meshkit.storage.StoreFixture.A;
import static io.meshkit.storage.StoreFixture.TABLES;
import static io.meshkit.storage.rocksdb.RocksDbFixture.OPTIONS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.storage.CorruptionException;
import io.meshkit.storage.DurableFiles;
import io.meshkit.storage.WriteBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Damage to a file of the store is reported with the name of that file, or has no effect. */
class DamagedStoreTest {
    private static final int ROWS = 40;

    private final Random random = new Random(75);
    private Path db;

    @BeforeEach
    void locate(@TempDir Path root) {
        db = root.resolve("db");
    }

    @Test
    void open_anyByteOfTheManifestFlipped_namesTheFileAndChangesNothing() throws IOException {
        fillAndClose();
        // As in a store of an older version, which has only the checksums to go by.
        Files.delete(db.resolve(Manifest.FLUSHED));
        List<Path> before = DurableFiles.list(db);
        Path file = file("MANIFEST");

        for (int offset = 0; offset < Files.size(file); offset++) {
            int mask = 1 << random.nextInt(Byte.SIZE);
            flip(file, offset, mask);
            assertNames(file, this::open);
            flip(file, offset, mask);
        }

        assertThat(DurableFiles.list(db)).isEqualTo(before);
    }

    @Test
    void open_manifestTruncatedOrZeroedAnywhere_namesIt() throws IOException {
        fillAndClose();
        Path file = file("MANIFEST");
        byte[] whole = Files.readAllBytes(file);

        for (int length = 0; length < whole.length; length++) {
            byte[] start = Arrays.copyOf(whole, length);
            Files.write(file, start);
            assertNames(file, this::open);
            if (!Arrays.equals(Arrays.copyOf(start, whole.length), whole)) {
                Files.write(file, Arrays.copyOf(start, whole.length));
                assertNames(file, this::open);
            }
        }
    }

    @Test
    void open_manifestRecordTornByACrash_opens() throws IOException {
        fillAndClose();
        Path file = file("MANIFEST");
        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), 12), StandardOpenOption.APPEND);

        assertSound();
    }

    @Test
    void open_manifestOfSeveralBlocks_opens() throws IOException {
        try (RocksDbStore store = open()) {
            // The manifest holds the first and last key of each file.
            store.write(new WriteBatch().put(A, new byte[40_000], of("v")));
            store.flush();
            store.verify(_ -> {});
        }

        assertThat(Files.size(file("MANIFEST"))).isGreaterThan(80_000);
        open().close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"MANIFEST", ".sst"})
    void openAndVerify_fileMissingOrTruncated_nameIt(String name) throws IOException {
        Path file;
        try (RocksDbStore store = open()) {
            fill(store);
            file = file(name);
            Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) Files.size(file) / 2));
            assertNames(file, () -> store.verify(_ -> {}));
        }
        assertNames(file, this::open);
        Files.delete(file);
        assertNames(file, this::open);
    }

    @ParameterizedTest
    @ValueSource(strings = {"CURRENT", "OPTIONS", "IDENTITY", "FLUSHED", "LOG"})
    void open_fileThatDoesNotMatterDamagedOrMissing_hasAllRows(String name) throws IOException {
        fillAndClose();
        flip(file(name), (int) Files.size(file(name)) / 2, 0xff);
        assertSound();
        Files.delete(file(name));
        assertSound();
    }

    @ParameterizedTest
    @ValueSource(strings = {"CURRENT", "MANIFEST", ".sst"})
    void verify_byteFlippedUnderACachedStore_namesTheFile(String name) throws IOException {
        try (RocksDbStore store = open()) {
            fill(store);
            assertThat(rows(store, A)).hasSize(2 * ROWS);
            Path file = file(name);

            for (int offset = 0; offset < Files.size(file); offset += 1 + random.nextInt(20)) {
                flip(file, offset, 0xff);
                assertNames(file, () -> store.verify(_ -> {}));
                flip(file, offset, 0xff);
            }

            store.verify(_ -> {});
        }
    }

    @Test
    void open_tableFileFlippedNearItsEnd_openOrVerifyNamesIt() throws IOException {
        fillAndClose();
        Path file = file(".sst");

        // The footer, the properties, the index and the filter, each of which fails in its own way.
        for (int fromEnd = 1; fromEnd < 2_000; fromEnd += 1 + fromEnd / 3) {
            int offset = (int) Files.size(file) - fromEnd;
            flip(file, offset, 0xff);
            assertNames(file, this::assertSound);
            flip(file, offset, 0xff);
        }
    }

    @Test
    void verify_tableFileOfAnOlderVersion_checksItsBlocks() throws IOException, RocksDBException {
        writeWithoutFileChecksums();
        Path file = file(".sst");

        try (RocksDbStore store = open()) {
            assertThat(TableFile.listLive(store.database).getFirst().crc()).isEmpty();
            store.verify(_ -> {});
            for (int offset = 0; offset < Files.size(file); offset += 1 + random.nextInt(20)) {
                flip(file, offset, 0xff);
                assertNames(file, () -> store.verify(_ -> {}));
                flip(file, offset, 0xff);
            }
        }
    }

    @Test
    void write_afterACompactionMetDamage_namesTheFile() throws IOException {
        fillAndClose();
        Path file = file(".sst");
        flip(file, 100, 0xff);

        try (RocksDbStore store = open()) {
            assertNames(file, () -> rows(store, A));
            // Writes stop at the latest when too many files wait for the compaction.
            assertNames(file, () -> {
                for (int i = 0; i < 1_000; i++) {
                    fill(store);
                }
            });
            assertNames(file, () -> store.write(new WriteBatch().put(A, of("k"), of("v"))));
        }
    }

    @Test
    void checkpoint_tableFileMissing_namesTheFileOfTheStore() throws IOException {
        try (RocksDbStore store = open()) {
            fill(store);
            Path file = file(".sst");
            Files.delete(file);

            assertNames(file, () -> store.checkpoint(db.resolveSibling("checkpoint")));
            assertNames(file, () -> store.verify(_ -> {}));
        }
    }

    @Test
    void verify_filesCompactedMeanwhile_findsNoDamage() throws IOException {
        try (RocksDbStore store = open()) {
            fill(store);
            Path first = file(".sst");
            AtomicLong pieces = new AtomicLong();

            store.verify(bytes -> {
                if (pieces.incrementAndGet() == 2) {
                    compact(store);
                }
            });

            assertThat(first).doesNotExist();
        }
    }

    @Test
    void verify_callback_countsCancelsAndDoesNotDelayClosing() throws IOException {
        RocksDbStore store = open();
        fill(store);
        AtomicLong read = new AtomicLong();
        store.verify(read::addAndGet);
        assertThat(read.get()).isGreaterThan(2 * Files.size(file(".sst")));

        assertThatThrownBy(() -> store.verify(bytes -> {
                    throw new CancellationException();
                }))
                .isInstanceOf(CancellationException.class);

        AtomicBoolean inTableFile = new AtomicBoolean();
        assertThatThrownBy(() -> store.verify(bytes -> {
                    if (inTableFile.getAndSet(true)) {
                        store.close();
                    }
                }))
                .hasMessage("the store is closed");
    }

    private static void compact(RocksDbStore store) {
        try {
            store.database.db.compactRange(store.database.handle(A));
        } catch (RocksDBException e) {
            throw new IllegalStateException(e);
        }
    }

    private void writeWithoutFileChecksums() throws RocksDBException {
        Natives.load();
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try (NativeOptions ours = new NativeOptions(OPTIONS, 1, CompressionType.LZ4_COMPRESSION);
                DBOptions older = new DBOptions().setCreateIfMissing(true).setCreateMissingColumnFamilies(true);
                RocksDB raw = RocksDB.open(
                        older,
                        db.toString(),
                        List.of(
                                new ColumnFamilyDescriptor(of("default"), ours.forTable(A)),
                                new ColumnFamilyDescriptor(of(A.name()), ours.forTable(A))),
                        handles)) {
            for (int i = 0; i < ROWS; i++) {
                raw.put(handles.get(1), ours.writeOptions, of("key-" + i), value());
            }
            raw.flush(ours.flushOptions, handles);
            handles.forEach(ColumnFamilyHandle::close);
        }
    }

    private RocksDbStore open() {
        return RocksDbStore.open(db, TABLES, OPTIONS);
    }

    private void assertSound() {
        try (RocksDbStore store = open()) {
            store.verify(_ -> {});
            assertThat(rows(store, A)).hasSize(2 * ROWS);
        }
    }

    private static void assertNames(Path file, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        CorruptionException.class,
                        damage -> assertThat(damage.file())
                                .as(damage.getMessage())
                                .isEqualTo(file));
    }

    private void fillAndClose() {
        try (RocksDbStore store = open()) {
            fill(store);
        }
    }

    /** Writes two table files whose keys overlap. */
    private void fill(RocksDbStore store) {
        for (int flush = 0; flush < 2; flush++) {
            WriteBatch batch = new WriteBatch();
            for (int i = 0; i < ROWS; i++) {
                batch.put(A, of("key-" + i + "-" + flush), value());
            }
            store.write(batch);
            store.flush();
        }
    }

    private byte[] value() {
        byte[] value = new byte[200];
        random.nextBytes(value);
        return value;
    }

    private Path file(String part) throws IOException {
        return DurableFiles.list(db).stream()
                .filter(file -> file.getFileName().toString().contains(part))
                .findFirst()
                .orElseThrow();
    }

    private static void flip(Path file, int offset, int mask) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[offset] ^= (byte) mask;
        Files.write(file, bytes, StandardOpenOption.WRITE);
    }
}
