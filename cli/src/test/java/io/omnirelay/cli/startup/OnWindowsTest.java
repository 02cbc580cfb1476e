package io.omnirelay.cli.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnirelay.cli.Cli;
import io.omnirelay.cli.installation.Installation;
import io.omnirelay.cli.platform.Platform;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command in a JVM whose system is named Windows (see {@link Platform}). */
class OnWindowsTest {
    @Test
    void commandsThatNeedUnix_areRefusedBeforeTheyDoAnything(@TempDir Path directory) throws Exception {
        List<String> command = Installation.ofProcess()
                .command(
                        Commands.class.getName(),
                        List.of(
                                directory.toString(),
                                "quorum up",
                                "mesh config sync web --out web.conf --exec reload",
                                "server run",
                                "quorum up --help",
                                "mesh config sync web --out web.conf"),
                        List.of("-XX:TieredStopAtLevel=1"),
                        "",
                        Map.of());

        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();

        assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).lines())
                .containsExactly("refused", "refused", "refused", "accepted", "accepted");
        assertThat(directory).isEmptyDirectory();
    }

    /** Runs several commands in one JVM, because the name of the system cannot be changed for one test alone. */
    static final class Commands {
        private Commands() {}

        public static void main(String[] args) {
            System.setProperty("os.name", "Windows 11");
            Cli cli = new Cli(Path.of(args[0]));
            for (String line : List.of(args).subList(1, args.length)) {
                Cli.Result result = cli.run(line.split(" "));
                System.out.println(result.exitCode() == 2 && result.err().contains("WSL") ? "refused" : "accepted");
            }
        }
    }
}
