package io.meshkit.jepsen.run;

import io.meshkit.jepsen.application.Application;
import io.meshkit.jepsen.application.ApplicationOutput;
import io.meshkit.jepsen.checker.Judgement;
import io.meshkit.jepsen.cluster.Distribution;
import io.meshkit.process.ConditionPoller;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;

/**
 * Runs test {@link Application} processes alongside a fault test's main load, and checks that none of their SDK calls
 * failed. In an upgrade test there is one for each SDK version. Not thread-safe.
 */
final class Applications implements AutoCloseable {
    private static final long START_TIMEOUT_MS = 120_000;
    private static final long POLL_INTERVAL_MS = 50;

    /** Before it exits, an application allows a minute each for its writers and its watch to catch up. */
    private static final long EXIT_TIMEOUT_SECONDS = 180;

    private final Path logDirectory;
    private final double rate;
    private final SequencedMap<String, Process> processes = new LinkedHashMap<>();
    private long startNanos;

    /**
     * @param logDirectory the directory for the applications' output
     * @param rate the total writes per second; with 0, none is started
     */
    Applications(Path logDirectory, double rate) {
        this.logDirectory = logDirectory;
        this.rate = rate;
    }

    /**
     * Starts the applications and waits until they are ready.
     *
     * @param clusterDirectory the directory with the cluster's {@code client.yaml}
     * @param version the nodes' initial version; if it differs from the current one, a second application uses its SDK
     */
    void start(Path clusterDirectory, Distribution version) throws IOException, InterruptedException {
        if (rate <= 0) {
            return;
        }
        Files.createDirectories(logDirectory);
        SequencedMap<String, Distribution> versions = new LinkedHashMap<>();
        versions.put("own", Distribution.current());
        if (!version.equals(Distribution.current())) {
            versions.put("former", version);
        }
        for (Map.Entry<String, Distribution> entry : versions.entrySet()) {
            String name = entry.getKey();
            List<String> arguments =
                    List.of(clusterDirectory.toString(), name, Double.toString(rate / versions.size()));
            processes.put(
                    name,
                    new ProcessBuilder(entry.getValue().applicationCommand(Application.class, arguments))
                            .redirectErrorStream(true)
                            .redirectOutput(logFile(name).toFile())
                            .start());
        }
        for (Map.Entry<String, Process> entry : processes.entrySet()) {
            awaitReady(entry.getKey(), entry.getValue());
        }
        startNanos = System.nanoTime();
    }

    private Path logFile(String name) {
        return logDirectory.resolve("application-" + name + ".log");
    }

    private List<String> outputLines(String name) throws IOException {
        return Files.readString(logFile(name), StandardCharsets.UTF_8).lines().toList();
    }

    private void awaitReady(String name, Process process) throws IOException, InterruptedException {
        ConditionPoller.await(
                START_TIMEOUT_MS,
                POLL_INTERVAL_MS,
                () -> outputLines(name).contains(ApplicationOutput.READY) || !process.isAlive());
        if (!outputLines(name).contains(ApplicationOutput.READY)) {
            throw new IOException(
                    "the application " + name + " did not start working: " + String.join("\n", outputLines(name)));
        }
    }

    /** Stops the applications by closing their standard input, and returns a check result for each. */
    List<Judgement> finish() throws IOException, InterruptedException {
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        for (Process process : processes.values()) {
            process.getOutputStream().close();
        }
        List<Judgement> judgements = new ArrayList<>();
        for (Map.Entry<String, Process> entry : processes.entrySet()) {
            entry.getValue().waitFor(EXIT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
            ApplicationOutput output = ApplicationOutput.parse(outputLines(entry.getKey()));
            judgements.add(RunChecks.checkApplication(entry.getKey(), output, seconds, rate / processes.size()));
        }
        return judgements;
    }

    @Override
    public void close() {
        processes.values().forEach(Process::destroyForcibly);
    }
}
