package io.meshkit.server.observe;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NumberedLogFilesTest {
    @Test
    void rollover_keepsTheNewestFiles_inADirectoryWithAPercentSign(@TempDir Path parent) throws Exception {
        Path directory = Files.createDirectory(parent.resolve("build%202 (old)"));
        Path file = directory.resolve("server.jsonl");
        NumberedLogFiles policy = new NumberedLogFiles(file, 2);
        for (String content : List.of("first", "second", "third")) {
            Files.writeString(file, content);
            policy.rollover();
        }

        assertThat(directory.toFile().list()).containsExactlyInAnyOrder("server.jsonl.1", "server.jsonl.2");
        assertThat(directory.resolve("server.jsonl.1")).hasContent("third");
        assertThat(directory.resolve("server.jsonl.2")).hasContent("second");
    }
}
