package io.omnirelay.cli.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnirelay.cli.Cli;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecoverCommandTest {
    @Test
    void progress_isShownWhileTheToolRuns_andErasedBeforeItsError(@TempDir Path directory) throws Exception {
        Cli cli = new Cli(directory).typing("");
        cli.ok("quorum", "init", "--host", "127.0.0.1");
        // Without this file, the command has no members to query.
        Files.delete(directory.resolve("quorum/client.yaml"));
        Path source = Files.createDirectory(directory.resolve("source"));
        Files.writeString(source.resolve("identity"), "damaged");

        Cli.Result result = cli.run("quorum", "recover", "--from", source.toString(), "--dry-run");

        assertThat(result.err()).containsPattern("opening the source, \\d+ s").contains("\r\u001b[Kerror: ");
    }
}
