package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.jepsen.clock.FakeClock;
import io.meshkit.process.Jvm;
import io.meshkit.process.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link Ageing} in a JVM whose wall clock, like that of the nodes which it starts, libfaketime reads from a file. */
@Order(1)
@Tag("nightly")
class AgeingIT {
    private static final Duration LIMIT = Duration.ofMinutes(15);

    @Test
    void threeYearsOfReplacementsAndRotations_failNoCall(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws Exception {
        FakeClock clock = FakeClock.create(directory.resolve("clock"));
        List<String> flags = new ArrayList<>(List.of(Cli.NODE_OPTIONS.split(" ")));
        flags.add("-Domnirelay.home=" + System.getProperty("omnirelay.home"));
        NodeProcess run = NodeProcess.start(new NodeProcess.Spec(
                Jvm.command(
                        flags,
                        Jvm.CLASS_PATH,
                        Ageing.class.getName(),
                        List.of(directory.toString(), "" + TestPorts.base(1))),
                directory,
                directory.resolve("ageing.log"),
                clock.environment(library())));
        try {
            assertThat(run.awaitEnd(LIMIT) && run.exitCode() == 0)
                    .as("%s", run.lastLines(80))
                    .isTrue();
        } finally {
            var unused = run.stop(Duration.ofSeconds(30));
        }
    }

    private static Path library() throws IOException {
        try (Stream<Path> directories = Files.list(Path.of("/usr/lib"))) {
            return directories
                    .map(each -> each.resolve("faketime/libfaketime.so.1"))
                    .filter(Files::exists)
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("install libfaketime"));
        }
    }
}
