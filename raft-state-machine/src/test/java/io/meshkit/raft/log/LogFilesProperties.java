package io.meshkit.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.domain.LogPosition;
import io.meshkit.raft.AppliedRow;
import io.meshkit.storage.DurableFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.lifecycle.AfterContainer;
import net.jqwik.api.lifecycle.BeforeContainer;

class LogFilesProperties {
    private static final int SECTOR = 512;
    private static final int ENTRIES = 5;
    private static final int LARGE = 20_000;
    private static final String FILE = "log_inprogress_0";

    private static Path root;
    private static byte[] before;
    private static byte[] after;
    private static int written;

    @BeforeContainer
    static void write() throws Exception {
        root = Files.createTempDirectory("log-files");
        Path live = root.resolve("live");
        try (TestLog log = new TestLog(live, -1, 1 << 16)) {
            written = 8;
            for (int index = 0; index < ENTRIES; index++) {
                written += log.append(1, index, 300);
            }
            before = Files.readAllBytes(TestLog.current(live).resolve(FILE));
            log.append(1, ENTRIES, LARGE);
            after = Files.readAllBytes(TestLog.current(live).resolve(FILE));
        }
    }

    @AfterContainer
    static void delete() throws Exception {
        DurableFiles.deleteTree(root);
    }

    /** A disk writes whole sectors, in any order: each is the old or the new one. */
    @Property(tries = 300, seed = "1")
    void whateverOfTheLastEntryIsLost_theOthersStay(
            @ForAll Set<@IntRange(max = LARGE / SECTOR + 4) Integer> lost, @ForAll boolean sizeLost) throws Exception {
        byte[] bytes = after.clone();
        for (int sector : lost) {
            int from = written / SECTOR * SECTOR + sector * SECTOR;
            System.arraycopy(before, from, bytes, from, SECTOR);
        }
        if (sizeLost) {
            bytes = Arrays.copyOf(bytes, written + LARGE / 2);
        }
        boolean whole = Arrays.equals(bytes, after);
        Path image = Files.createDirectories(root.resolve("image"));
        Files.write(image.resolve(FILE), bytes);

        LogFiles.repair(image, root, AppliedRow.NONE, HighWaterMark.readIndex(root));

        SegmentEntries entries = SegmentEntries.read(SegmentFile.list(image).getFirst());
        assertThat(entries.lastPosition()).isEqualTo(new LogPosition(1, whole ? ENTRIES : ENTRIES - 1));
        assertThat(entries.hasTrailingData()).isFalse();
    }
}
