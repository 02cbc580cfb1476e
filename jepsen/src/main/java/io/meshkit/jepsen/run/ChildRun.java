package io.meshkit.jepsen.run;

import io.meshkit.jepsen.cluster.Distribution;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A run as a process of its own, which ends with this one. */
public final class ChildRun {
    /** Time besides the load: start, warm-up, recovery and checks on a busy machine. */
    private static final long EXTRA_SECONDS = 600;

    private ChildRun() {}

    /** @param timeLimit of its load, in seconds */
    public static void run(List<String> arguments, Path log, long timeLimit) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(Distribution.jepsen(arguments))
                .redirectErrorStream(true)
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectOutput(log.toFile())
                .start();
        Thread stopper = new Thread(() -> end(process), "stop-run");
        Runtime.getRuntime().addShutdownHook(stopper);
        try {
            if (!process.waitFor(timeLimit + EXTRA_SECONDS, TimeUnit.SECONDS)) {
                end(process);
            }
        } finally {
            end(process);
            try {
                Runtime.getRuntime().removeShutdownHook(stopper);
            } catch (IllegalStateException e) {
                // This process is ending, and the hook is already running.
            }
        }
    }

    private static void end(Process process) {
        process.destroy(); // The sandbox ends everything that it started.
        try {
            if (!process.waitFor(60, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
