package io.meshkit.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.raft.StartupException;
import io.meshkit.storage.CorruptionException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A crash is a new instance on the files that are there. */
class StoreDirectoriesTest {
    @TempDir
    Path root;

    private StoreDirectories directories;
    private Path first;

    @BeforeEach
    void firstStart() throws Exception {
        directories = new StoreDirectories(root.resolve("db"));
        first = directories.recover();
        fill(first, "old");
    }

    @Test
    void restart_findsTheSameStore() throws Exception {
        assertThat(restarted()).isEqualTo(first);
        assertThat(content(first)).isEqualTo("old");
    }

    @Test
    void crashWhileFetching_keepsTheOldStoreAndDropsTheDownload() throws Exception {
        Path fetch = directories.createDownloadDirectory();
        fill(fetch, "half");
        assertThat(restarted()).isEqualTo(first);
        assertThat(fetch).doesNotExist();
    }

    @Test
    void crashBetweenRenameAndPointer_keepsTheOldStore() throws Exception {
        Path fetch = directories.createDownloadDirectory();
        fill(fetch, "new");
        Files.move(fetch, root.resolve("db/g-0000000002"));
        assertThat(restarted()).isEqualTo(first);
        assertThat(root.resolve("db/g-0000000002")).doesNotExist();
    }

    @Test
    void adopted_isLiveAtOnceWhileTheOldStaysUntilARestart() throws Exception {
        Path fetch = directories.createDownloadDirectory();
        fill(fetch, "new");
        Path second = directories.makeLive(fetch);
        assertThat(directories.liveDirectory()).isEqualTo(second);
        assertThat(content(first)).isEqualTo("old");
        assertThat(restarted()).isEqualTo(second);
        assertThat(content(second)).isEqualTo("new");
        assertThat(first).doesNotExist();
    }

    @Test
    void fetchAfterAFailedFetch_startsEmpty() throws Exception {
        fill(directories.createDownloadDirectory(), "half");
        assertThat(directories.createDownloadDirectory()).isEmptyDirectory();
    }

    @Test
    void damagedPointer_isRebuiltOnlyIfThereIsOneStore() throws Exception {
        Files.writeString(root.resolve("db/LIVE"), "../elsewhere");
        assertThat(restarted()).isEqualTo(first);
        assertThat(directories.requireLive()).isEqualTo(first);

        fill(root.resolve("db/g-0000000002"), "newer");
        Files.writeString(root.resolve("db/LIVE"), "../elsewhere");
        assertThatThrownBy(this::restarted)
                .isInstanceOf(CorruptionException.class)
                .hasMessageContaining("LIVE");
    }

    @Test
    void pointerDamagedWhileRunning_isCorruption() throws Exception {
        assertThat(directories.requireLive()).isEqualTo(first);
        for (byte[] content : List.of(new byte[] {(byte) 0x98}, "g-0000000003".getBytes(StandardCharsets.UTF_8))) {
            Files.write(root.resolve("db/LIVE"), content);
            assertThatThrownBy(directories::requireLive).isInstanceOf(CorruptionException.class);
        }
        Files.delete(root.resolve("db/LIVE"));
        assertThatThrownBy(directories::requireLive).isInstanceOf(CorruptionException.class);
    }

    @Test
    void storesWithoutTheOneThatCounts_areRefusedAndStay() throws Exception {
        Path second = root.resolve("db/g-0000000002");
        fill(second, "newer");
        Files.delete(root.resolve("db/LIVE"));
        assertThatThrownBy(this::restarted).isInstanceOf(StartupException.class).hasMessageContaining("the file LIVE");
        Files.writeString(root.resolve("db/LIVE"), "g-0000000003");
        assertThatThrownBy(this::restarted).isInstanceOf(StartupException.class).hasMessageContaining("g-0000000003");
        assertThat(content(first)).isEqualTo("old");
        assertThat(content(second)).isEqualTo("newer");
    }

    private Path restarted() throws Exception {
        return new StoreDirectories(root.resolve("db")).recover();
    }

    private static void fill(Path store, String content) throws IOException {
        Files.createDirectories(store);
        Files.writeString(store.resolve("data"), content);
    }

    private static String content(Path store) throws IOException {
        return Files.readString(store.resolve("data"));
    }
}
