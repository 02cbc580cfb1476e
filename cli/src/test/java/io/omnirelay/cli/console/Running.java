package io.omnirelay.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** A process whose output goes to a file. */
record Running(Process process, Path log) {
    static Running start(ProcessBuilder builder, Path directory) throws IOException {
        Path log = Files.createTempFile(directory, "process", ".log");
        return new Running(
                builder.redirectErrorStream(true).redirectOutput(log.toFile()).start(), log);
    }

    String output() throws IOException {
        return Files.readString(log);
    }

    List<String> matches(String regex) throws IOException {
        return Pattern.compile(regex)
                .matcher(output())
                .results()
                .map(MatchResult::group)
                .toList();
    }

    String await(String regex) throws IOException {
        Await.until(regex, () -> !matches(regex).isEmpty() || !process.isAlive());
        assertThat(output()).containsPattern(regex);
        return matches(regex).getFirst();
    }

    String awaitSuccess() throws Exception {
        int exitCode = process.waitFor();
        assertThat(exitCode).as(output()).isZero();
        return output();
    }
}
