package io.meshkit.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HighWaterMarkTest {
    @TempDir
    Path directory;

    @Test
    void replayAfterARestart_doesNotLowerTheIndex() throws IOException {
        assertThat(HighWaterMark.readIndex(directory)).isNegative();
        record(80);
        record(37);
        assertThat(HighWaterMark.readIndex(directory)).isEqualTo(80);
    }

    @Test
    void anyFlippedByte_changesNothing() throws IOException {
        record(80);
        Path file = directory.resolve(HighWaterMark.FILE);
        byte[] intact = Files.readAllBytes(file);
        for (int offset = 0; offset < intact.length; offset++) {
            byte[] damaged = intact.clone();
            damaged[offset] ^= 1;
            Files.write(file, damaged, StandardOpenOption.WRITE);
            assertThat(HighWaterMark.readIndex(directory)).as("byte %d", offset).isEqualTo(80);
        }
    }

    @Test
    void truncatedFile_isUnknownUntilTheNextEntry() throws IOException {
        Files.write(directory.resolve(HighWaterMark.FILE), new byte[3]);
        assertThat(HighWaterMark.readIndex(directory)).isNegative();
        record(5);
        assertThat(HighWaterMark.readIndex(directory)).isEqualTo(5);
    }

    private void record(long index) throws IOException {
        try (HighWaterMark mark = HighWaterMark.open(directory)) {
            mark.recordIndex(index);
        }
    }
}
