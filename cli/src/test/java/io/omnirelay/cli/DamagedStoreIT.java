package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.testing.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What an operator sees of a flipped byte in a table file. */
@Tag("nightly")
@Timeout(300)
class DamagedStoreIT {
    private static final int DOCUMENTS = 20;

    @TempDir
    Path directory;

    /** {@code @} stands for the test's directory. */
    private Cli.Result run(String line) {
        return new Cli(directory).run(line.replace("@", directory + "/").split(" "));
    }

    private String typed(int exitCode, String line) {
        Cli.Result result = run(line);
        assertThat(result.exitCode())
                .as("%s%n%s%s", line, result.out(), result.err())
                .isEqualTo(exitCode);
        return result.out() + result.err();
    }

    @AfterEach
    void down() {
        run("quorum down --grace 1");
    }

    @Test
    void backupAsksAnotherMember_andAScrubNamesTheFile() throws Exception {
        typed(0, "quorum up --wait 180 --base-port " + TestPorts.base(3));
        Random random = new Random(75);
        for (int i = 0; i < DOCUMENTS; i++) {
            byte[] noise = new byte[10_000];
            random.nextBytes(noise);
            Files.writeString(directory.resolve("text"), HexFormat.of().formatHex(noise));
            typed(0, "mesh config put document-" + i + " --file @text --format text --reason test --ticket T-1");
        }
        assertThat(typed(0, "quorum scrub")).containsSubsequence("passed", "passed", "passed");

        damageRecords("node-1");
        // The command asks a random member.
        for (int i = 0; !hasSetDataAside("node-1"); i++) {
            typed(0, "mesh backup save @backup-" + i);
            typed(0, "mesh backup verify @backup-" + i);
        }
        awaitRepair("node-1");

        Path file = damageRecords("node-2");
        assertThat(typed(1, "quorum scrub"))
                .containsPattern("node-2 +corrupted")
                .contains(file + " is corrupted");
        awaitRepair("node-2");
    }

    private boolean hasSetDataAside(String node) {
        return Files.exists(directory.resolve("quorum/" + node + "/data/damaged"));
    }

    private void awaitRepair(String node) {
        Await.until(() -> hasSetDataAside(node));
        Await.every(500)
                .until(() -> run("quorum status").exitCode() == 0
                        && run("quorum scrub").exitCode() == 0);
    }

    /** Flips a byte among the documents. A table file names its column family in its properties. */
    private Path damageRecords(String node) throws IOException {
        typed(0, "quorum snapshot --node " + node);
        Path store = directory.resolve("quorum/" + node + "/data/db/g-0000000001");
        try (DirectoryStream<Path> files = Files.newDirectoryStream(store, "*.sst")) {
            for (Path file : files) {
                byte[] bytes = Files.readAllBytes(file);
                if (bytes.length > 100_000 && new String(bytes, StandardCharsets.ISO_8859_1).contains("namerecords")) {
                    bytes[bytes.length / 2] ^= 1;
                    Files.write(file, bytes, StandardOpenOption.WRITE);
                    return file;
                }
            }
        }
        throw new AssertionError("no table file holds the documents");
    }
}
