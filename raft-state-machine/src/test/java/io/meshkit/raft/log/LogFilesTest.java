package io.meshkit.raft.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.domain.LogPosition;
import io.meshkit.raft.AppliedRow;
import io.meshkit.raft.StartupException;
import io.meshkit.storage.DurableFiles;
import io.meshkit.testing.Slow;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** On files that Ratis has written, judged by what Ratis makes of them afterwards. */
@Slow
class LogFilesTest {
    private static final int PAGE = 4096;
    private static final int ENTRIES = 10;
    private static final int LARGE = 60_000;
    private static final int SMALL = 5000;
    private static final long SEGMENT_BYTES = 1 << 20;

    /** Room for one small entry. */
    private static final long SMALL_SEGMENT_BYTES = 8192;

    /** Entries 0 to 9 in one open file; the last one is large. */
    private static Path oneFile;

    /** Entries 0 to 9, each in its own file. */
    private static Path manyFiles;

    /** Where the entries begin in the one file, and where the last one ends. */
    private static final int[] OFFSETS = new int[ENTRIES + 1];

    @TempDir
    Path image;

    @BeforeAll
    static void write(@TempDir Path root) throws Exception {
        oneFile = root.resolve("one");
        manyFiles = root.resolve("many");
        try (TestLog one = new TestLog(root.resolve("one-live"), -1, SEGMENT_BYTES);
                TestLog many = new TestLog(root.resolve("many-live"), -1, SMALL_SEGMENT_BYTES)) {
            OFFSETS[0] = 8;
            for (int index = 0; index < ENTRIES; index++) {
                OFFSETS[index + 1] = OFFSETS[index] + one.append(1, index, index == ENTRIES - 1 ? LARGE : SMALL);
                many.append(1, index, SMALL);
            }
            // As they are on the disk while Ratis runs: extended by zeros.
            TestLog.copy(root.resolve("one-live"), oneFile);
            TestLog.copy(root.resolve("many-live"), manyFiles);
        }
    }

    enum Loss {
        PAGE_IN_THE_MIDDLE,
        ALL_FROM_A_PAGE_ON,
        FIRST_PAGE,
        ALL_BUT_THE_FIRST_BYTE,
        CHECKSUM,
        SIZE
    }

    @ParameterizedTest
    @EnumSource
    void tornLastEntry_isCutOff(Loss loss) throws Exception {
        TestLog.copy(oneFile, image);
        int from = OFFSETS[9];
        int end = OFFSETS[10];
        int middle = (from + LARGE / 2) / PAGE * PAGE;
        Path file = file("log_inprogress_0");
        switch (loss) {
            case PAGE_IN_THE_MIDDLE -> clear(file, middle, middle + PAGE);
            case ALL_FROM_A_PAGE_ON -> clear(file, middle, end);
            case FIRST_PAGE -> clear(file, from, (from / PAGE + 1) * PAGE);
            case ALL_BUT_THE_FIRST_BYTE -> clear(file, from + 1, end);
            case CHECKSUM -> clear(file, end - Integer.BYTES, end);
            case SIZE -> resize(file, middle);
        }
        repair(AppliedRow.NONE);
        requireContinues(-1, indexes(0, 8), 1);
    }

    @Test
    void flippedByteInTheLastEntry_isNotTakenForATornWrite() throws Exception {
        TestLog.copy(oneFile, image);
        Path file = file("log_inprogress_0");
        int from = OFFSETS[9];
        int end = OFFSETS[10];
        byte[] sound = Files.readAllBytes(file);
        for (int offset : new int[] {from, from + 2, from + 3, from + 7, from + LARGE / 2, end - 5, end - 4, end - 1}) {
            for (int mask : new int[] {0x01, 0x80, 0xff}) {
                byte[] flipped = sound.clone();
                flipped[offset] ^= (byte) mask;
                Files.write(file, flipped);
                requireRefused(new LogPosition(1, 8), file.toString(), "byte " + from, "entry 9");
            }
        }
    }

    @Test
    void tornEntryBeforeAWholeOne_isRefused() throws Exception {
        TestLog.copy(oneFile, image);
        Path file = file("log_inprogress_0");
        int from = OFFSETS[5];
        clear(file, from + 100, from + 101);
        requireRefused(new LogPosition(1, 3), file.toString(), "byte " + from, "entry 5", "entry 9");
    }

    @Test
    void intactLog_staysAsItIs() throws Exception {
        TestLog.copy(manyFiles, image);
        TreeMap<String, byte[]> before = contents();
        repair(new LogPosition(1, 4));
        assertThat(contents()).containsExactlyInAnyOrderEntriesOf(before);
        requireContinues(4, indexes(0, 9), 1);
    }

    @Test
    void storeAheadOfTheLog_replacesIt() throws Exception {
        TestLog.copy(manyFiles, image);
        repair(new LogPosition(3, 100));
        requireContinues(100, List.of(), 3);
    }

    @Test
    void removalCutOff_isFinishedByTheNextStart() throws Exception {
        TestLog.copy(manyFiles, image);
        Files.delete(file("log_inprogress_9"));
        repair(new LogPosition(3, 100));
        requireContinues(100, List.of(), 3);
    }

    @Test
    void tornEntriesOfALogThatTheStoreCovers_areNoDamage() throws Exception {
        TestLog.copy(oneFile, image);
        clear(file("log_inprogress_0"), OFFSETS[5] + 100, OFFSETS[5] + 101);
        repair(new LogPosition(1, 9));
        requireContinues(9, List.of(), 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100, 5 * SMALL + 1000})
    void damageThatTheStoreCovers_costsNoLaterEntryOfTheSameFile(int offset) throws Exception {
        TestLog.copy(oneFile, image);
        clear(file("log_inprogress_0"), offset, offset + 8);
        try (HighWaterMark mark = HighWaterMark.open(image)) {
            mark.recordIndex(9);
        }
        repair(new LogPosition(1, 5));
        requireContinues(5, indexes(6, 9), 1);
    }

    @Test
    void otherTermAtTheStoresPosition_replacesTheLog() throws Exception {
        TestLog.copy(manyFiles, image);
        repair(new LogPosition(2, 4));
        requireContinues(4, List.of(), 2);
    }

    @Test
    void logAboveTheStore_isRefused() throws Exception {
        TestLog.copy(manyFiles, image);
        Files.delete(file("log_0-0"));
        requireRefused(AppliedRow.NONE, "begins at index 1", "ends at -1");
    }

    @Test
    void gapBelowTheStore_costsOnlyWhatIsBelowIt() throws Exception {
        TestLog.copy(manyFiles, image);
        Files.delete(file("log_3-3"));
        requireRefused(new LogPosition(1, 2), "log_2-2", "begins at 4");
        repair(new LogPosition(1, 3));
        requireContinues(3, indexes(4, 9), 1);
    }

    @Test
    void damagedOlderFile_isRemovedOnlyIfTheStoreCoversIt() throws Exception {
        TestLog.copy(manyFiles, image);
        clear(file("log_3-3"), 1000, 1001);
        requireRefused(new LogPosition(1, 2), "log_3-3", "damaged at byte 8");
        repair(new LogPosition(1, 5));
        assertThat(file("log_3-3")).doesNotExist();
        assertThat(file("log_4-4")).exists();
        requireContinues(5, indexes(4, 9), 1);
    }

    @Test
    void lostNameOfAClosedFile_isGivenAgain() throws Exception {
        TestLog.copy(manyFiles, image);
        Files.move(file("log_8-8"), file("log_inprogress_8"));
        repair(new LogPosition(1, 4));
        requireContinues(4, indexes(0, 9), 1);
    }

    @Test
    void fileBegunWithoutEntries_isRemoved() throws Exception {
        TestLog.copy(manyFiles, image);
        clear(file("log_inprogress_9"), 3, (int) SMALL_SEGMENT_BYTES);
        repair(new LogPosition(1, 4));
        requireContinues(4, indexes(0, 8), 1);
    }

    @Test
    void entriesWithoutTheFilesHeader_areRefused() throws Exception {
        TestLog.copy(oneFile, image);
        clear(file("log_inprogress_0"), 0, 8);
        requireRefused(AppliedRow.NONE, "byte 0", "entry 0");
    }

    @Test
    void tornClosedFile_isRefused() throws Exception {
        TestLog.copy(manyFiles, image);
        Files.delete(file("log_inprogress_9"));
        Path newest = file("log_8-8");
        clear(newest, 100, 101);
        requireRefused(new LogPosition(1, 4), newest.toString(), "entry 8");
    }

    @Test
    void takingBackCutOff_isFinished() throws Exception {
        TestLog.copy(oneFile, image);
        Path file = file("log_inprogress_0");
        resize(file, OFFSETS[6]);
        Files.move(file, file.resolveSibling("log_0-9"));
        repair(new LogPosition(1, 4));
        assertThat(file("log_0-5")).exists();
        requireContinues(4, indexes(0, 5), 2);
    }

    private void repair(LogPosition applied) throws Exception {
        LogFiles.repair(TestLog.current(image), image.resolve("store"), applied, HighWaterMark.readIndex(image));
    }

    private void requireRefused(LogPosition applied, String... message) throws IOException {
        TreeMap<String, byte[]> before = contents();
        assertThatThrownBy(() -> repair(applied))
                .isInstanceOf(StartupException.class)
                .hasMessageContainingAll(message)
                .satisfies(
                        e -> assertThat(((StartupException) e).hint()).contains("majority is serving", "recovery.md"));
        assertThat(contents()).containsExactlyInAnyOrderEntriesOf(before);
    }

    /** Ratis finds these entries, and takes the next one. */
    private void requireContinues(long applied, List<Long> indexes, long term) throws Exception {
        long next = Math.max(applied, indexes.isEmpty() ? -1 : indexes.getLast()) + 1;
        try (TestLog log = new TestLog(image, applied, SEGMENT_BYTES)) {
            assertThat(log.found).extracting(LogPosition::index).isEqualTo(indexes);
            log.append(term, next, SMALL);
        }
    }

    private Path file(String name) {
        return TestLog.current(image).resolve(name);
    }

    private static List<Long> indexes(long first, long last) {
        return LongStream.rangeClosed(first, last).boxed().toList();
    }

    private static void clear(Path file, int from, int to) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(from);
            bytes.write(new byte[to - from]);
        }
    }

    private static void resize(Path file, int length) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.setLength(length);
        }
    }

    private TreeMap<String, byte[]> contents() throws IOException {
        TreeMap<String, byte[]> contents = new TreeMap<>();
        for (Path file : DurableFiles.list(TestLog.current(image))) {
            contents.put(file.getFileName().toString(), Files.readAllBytes(file));
        }
        return contents;
    }
}
