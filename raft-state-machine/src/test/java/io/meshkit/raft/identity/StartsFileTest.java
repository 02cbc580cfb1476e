package io.meshkit.raft.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.raft.Incarnations;
import io.meshkit.raft.NodeId;
import io.meshkit.storage.CorruptionException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartsFileTest {
    private static final Incarnations STARTS =
            Incarnations.empty(7).withStart(0xa1).withStart(-2);
    private static final NodeId MEMBER = new NodeId("node-2");

    @TempDir
    Path directory;

    @Test
    void everyChangedByteOfStarts_isCorruption() throws IOException {
        StartsFile.writeHistory(directory, STARTS);
        assertEveryChangeIsFound(directory.resolve("starts"), () -> StartsFile.readHistory(directory));
    }

    @Test
    void everyChangedByteOfKnownStarts_isCorruption() throws IOException {
        KnownIncarnations known = KnownIncarnations.read(directory);
        assertThat(known.checkAndRecord(MEMBER, STARTS)).isEmpty();
        assertThat(known.checkAndRecord(new NodeId("node-3"), STARTS)).isEmpty();
        assertEveryChangeIsFound(directory.resolve("known-starts"), () -> KnownIncarnations.read(directory));
    }

    private static void assertEveryChangeIsFound(Path file, ThrowingCallable read) throws IOException {
        byte[] sound = Files.readAllBytes(file);
        for (int offset = 0; offset < sound.length; offset++) {
            int was = sound[offset];
            for (int value : new int[] {was ^ 1, was ^ 0x10, was ^ 0xff, ' ', '\t', '\n'}) {
                if (value != was) {
                    byte[] damaged = sound.clone();
                    damaged[offset] = (byte) value;
                    Files.write(file, damaged);
                    assertThatThrownBy(read, "%d at offset %d", value, offset)
                            .isInstanceOf(CorruptionException.class)
                            .hasMessageContaining(file.toString());
                }
            }
        }
    }

    @Test
    void filesOfAnEarlierRelease_areRead_andGetAChecksum() throws IOException {
        Files.writeString(directory.resolve("starts"), "7 2 a1 fffffffffffffffe\n");
        Path file = Files.writeString(directory.resolve("known-starts"), "node-2 7 2 fffffffffffffffe\n");

        assertThat(StartsFile.readHistory(directory)).isEqualTo(STARTS);
        KnownIncarnations known = KnownIncarnations.read(directory);
        assertThat(known.checkAndRecord(MEMBER, Incarnations.empty(7).withStart(0xa1)))
                .isPresent();
        assertThat(known.checkAndRecord(MEMBER, STARTS)).isEmpty();

        Files.writeString(file, Files.readString(file).replace(" 7 2 ", " 7 3 "));
        assertThatThrownBy(() -> KnownIncarnations.read(directory)).isInstanceOf(CorruptionException.class);
    }

    /** Earlier releases strip {@code starts}, and read the first four fields of each line of {@code known-starts}. */
    @Test
    void earlierRelease_findsTheFieldsThatItExpects() throws IOException {
        StartsFile.writeHistory(directory, STARTS);
        assertThat(KnownIncarnations.read(directory).checkAndRecord(MEMBER, STARTS))
                .isEmpty();

        assertThat(Files.readString(directory.resolve("starts")).strip()).isEqualTo("7 2 a1 fffffffffffffffe");
        assertThat(Files.readAllLines(directory.resolve("known-starts")))
                .singleElement()
                .asString()
                .startsWith("node-2 7 2 fffffffffffffffe ");
    }
}
