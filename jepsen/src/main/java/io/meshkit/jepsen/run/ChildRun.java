package io.meshkit.jepsen.run;

import io.meshkit.jepsen.cluster.Distribution;
import io.meshkit.process.BackgroundProcess;
import io.meshkit.process.Cleanup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Runs one fault test ({@code omnirelay jepsen}) in a child JVM with a timeout. The test matrix, which runs many
 * combinations of workloads and faults, uses it for each combination. The child is stopped if this process exits.
 */
public final class ChildRun {
    /** The time allowed in addition to the load phase, for startup, warm-up, recovery and checks on a busy machine. */
    private static final long EXTRA_SECONDS = 600;

    private static final Duration STOP_GRACE = Duration.ofSeconds(60);

    private ChildRun() {}

    /**
     * Runs the command and waits for it to exit.
     *
     * @param loadSeconds the duration of the run's load, in seconds
     */
    public static void run(List<String> arguments, Path log, long loadSeconds)
            throws IOException, InterruptedException {
        Files.deleteIfExists(log);
        BackgroundProcess process = BackgroundProcess.start(new BackgroundProcess.Spec(
                Distribution.jepsenCommand(arguments), Path.of("").toAbsolutePath(), log, Map.of()));
        // Stops the child gracefully at the end or on JVM exit, so that it can kill the nodes that it started.
        try (Cleanup _ = new Cleanup("stop-run", () -> process.stop(STOP_GRACE))) {
            process.awaitExit(Duration.ofSeconds(loadSeconds + EXTRA_SECONDS));
        }
    }
}
