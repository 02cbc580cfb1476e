package io.meshkit.jepsen.run;

import io.meshkit.jepsen.cluster.Distribution;
import io.meshkit.process.Cleanup;
import io.meshkit.process.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A run as a process of its own, which ends with this one. */
public final class ChildRun {
    /** Time besides the load: start, warm-up, recovery and checks on a busy machine. */
    private static final long EXTRA_SECONDS = 600;

    private static final Duration STOP_GRACE = Duration.ofSeconds(60);

    private ChildRun() {}

    /** @param timeLimit of its load, in seconds */
    public static void run(List<String> arguments, Path log, long timeLimit) throws IOException, InterruptedException {
        Files.deleteIfExists(log);
        NodeProcess process = NodeProcess.start(
                new NodeProcess.Spec(Distribution.jepsen(arguments), Path.of("").toAbsolutePath(), log, Map.of()));
        // When it is asked to end, its sandbox ends everything that it started.
        try (Cleanup _ = new Cleanup("stop-run", () -> process.stop(STOP_GRACE))) {
            process.awaitEnd(Duration.ofSeconds(timeLimit + EXTRA_SECONDS));
        }
    }
}
