package io.omnirelay.cli.probe;

import com.google.protobuf.util.Durations;
import io.meshkit.api.RegistryException;
import io.meshkit.probes.Probe;
import io.meshkit.probes.ProbeKinds;
import io.meshkit.probes.ProbeScheduler;
import io.meshkit.v1.ProbeFile;
import io.meshkit.v1.ProbeResult;
import io.meshkit.v1.ProbeSpec;
import io.omnirelay.cli.input.YamlMessageReader;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.Visible;
import io.omnirelay.cli.report.Receiver;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * The main loop of {@code omnirelay probe run}, a synthetic monitoring agent. It runs the probes listed in a file
 * against a quorum, stores their results, sends alerts, writes reports, and reloads the file when it changes. A
 * built-in probe fails while any of these tasks fails.
 */
final class ProbeAgent {
    private static final long POLL_INTERVAL_MS = 1_000;
    private static final long ALERT_INTERVAL_MS = 5_000;
    private static final long REPORT_INTERVAL_MS = 60_000;
    private static final ProbeSpec SELF_PROBE = ProbeSpec.newBuilder()
            .setKind("agent")
            .setInterval(Durations.fromSeconds(10))
            .build();

    private final Path configFile;
    private final SyntheticChecks checks;
    private final ProbeScheduler scheduler;
    private final Streams streams;
    private final Alerts alerts = new Alerts(this::log);
    private final BlockingQueue<ProbeResult> pendingResults = new LinkedBlockingQueue<>(100_000);
    private final Map<String, String> taskErrors = new ConcurrentSkipListMap<>();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private ProbeFile activeConfig = ProbeFile.getDefaultInstance();

    private interface Task {
        void run() throws IOException, InterruptedException;
    }

    /** @throws RegistryException if the configuration file is invalid */
    ProbeAgent(Path configFile, SyntheticChecks checks, ProbeScheduler scheduler, Streams streams) {
        this.configFile = configFile;
        this.checks = checks;
        this.scheduler = scheduler;
        this.streams = streams;
        scheduler.addListener(pendingResults::offer);
        load();
    }

    /** Reads the probe file and applies it. Returns false if it is unchanged. */
    private boolean load() {
        ProbeFile file = YamlMessageReader.readFile(
                        configFile.toAbsolutePath().toString(), InputStream.nullInputStream(), ProbeFile.newBuilder())
                .build();
        if (file.getProbesCount() == 0) {
            throw RegistryException.invalid(
                    configFile + " has no probes",
                    "Add at least one probe. For an example, see docs/operations/monitoring.md");
        }
        if (file.equals(activeConfig)) {
            return false;
        }
        List<ProbeKinds.ConfiguredProbe> probes = checks.plan(
                new ProbeKinds().withKind(SELF_PROBE.getKind(), params -> this::checkOwnTasks),
                file.toBuilder().addProbes(SELF_PROBE).getProbesList());
        alerts.setReceivers(Receiver.createAll(file.getNotify(), configFile));
        scheduler.configure(probes);
        activeConfig = file;
        return true;
    }

    private Probe.Outcome checkOwnTasks() {
        // Report only which tasks fail: their errors may quote the configuration file, which has secrets.
        String failingTasks = String.join("; ", taskErrors.keySet());
        return Probe.Outcome.of(
                failingTasks.isEmpty(),
                failingTasks.isEmpty() ? "runs" : failingTasks + "; see the agent's output for details");
    }

    List<ProbeResult> runOnce() {
        // latest() has one result per configured probe. Start all probes before waiting for any.
        return scheduler.latest().stream().map(probe -> scheduler.run(probe.getProbe())).toList().stream()
                .map(CompletableFuture::join)
                .toList();
    }

    void runUntilStopped(AgentFiles files) throws IOException {
        Files.createDirectories(files.results());
        try (FileChannel lock = FileChannel.open(
                files.directory().resolve("lock"),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE,
                LinkOption.NOFOLLOW_LINKS)) {
            if (lock.tryLock() == null) {
                throw RegistryException.precondition(
                        "another probe agent is using the directory " + files.directory(),
                        "Stop that agent, or specify another directory with --data.");
            }
            log(scheduler.latest().size() + " probes running; results and reports: " + files.directory());
            Thread.startVirtualThread(() ->
                    repeat("Failed to send alerts, so they are delayed; will retry", ALERT_INTERVAL_MS, alerts::send));
            Thread.startVirtualThread(() -> repeat(
                    "Failed to write reports or delete old results; probes keep running; will retry",
                    REPORT_INTERVAL_MS,
                    () -> files.reportAndPrune(Instant.now())));
            Thread.startVirtualThread(() -> repeat(
                    "Failed to reload the probe file, so the probes are unchanged", POLL_INTERVAL_MS, this::reload));
            repeat(
                    "Failed to collect results, so reports and alerts may miss some; probes keep running",
                    POLL_INTERVAL_MS,
                    () -> processResults(files));
            processResults(files);
        }
    }

    void stop() {
        stopped.countDown();
    }

    private void reload() {
        if (load()) {
            log("Reloaded the probe file; " + scheduler.latest().size() + " probes running");
        }
    }

    private void processResults(AgentFiles files) {
        List<ProbeResult> results = new ArrayList<>();
        pendingResults.drainTo(results);
        results.stream().filter(ProbeResult::getChanged).forEach(stateChange -> {
            log(Alerts.formatLine(stateChange));
            alerts.add(stateChange);
        });
        if (!results.isEmpty()) {
            attempt(
                    "Failed to save results, which are lost and will be missing from the reports",
                    () -> files.append(results));
        }
    }

    private void repeat(String failureMessage, long everyMs, Task task) {
        try {
            do {
                attempt(failureMessage, task);
            } while (!stopped.await(everyMs, TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void attempt(String failureMessage, Task task) {
        try {
            task.run();
            taskErrors.remove(failureMessage);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException | RuntimeException e) {
            String error =
                    failureMessage + ": " + (e instanceof IOException io ? FileErrors.describe(io) : e.getMessage());
            if (!error.equals(taskErrors.put(failureMessage, error))) {
                log(error);
            }
        }
    }

    private void log(String line) {
        streams.out().println(Instant.now().truncatedTo(ChronoUnit.SECONDS) + " " + Visible.escapeLine(line));
        streams.flush();
    }
}
