package io.meshkit.bench.run.detection;

import io.meshkit.bench.run.quorum.BenchProgress;
import io.meshkit.process.ConditionPoller;
import io.meshkit.process.NodeGroup;
import io.meshkit.process.SupervisedProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Measures, on one system, the time from an instance's death until a caller no longer has it among its endpoints.
 *
 * <p>Each sample has two instances. One has an agent of its own, and gets the faults of hosts. The other shares its
 * agent, and gets the remaining faults. One more instance stays healthy, so that the caller has an alternative.
 */
public final class DetectionBenchmark {
    /** The death of more hosts at once would engage the registry's mass-expiry guard. */
    public static final int SAMPLES_MAX = 10;

    private static final String HEALTHY_ID = "healthy";
    private static final long POLL_INTERVAL_MS = 10;

    private final String system;
    private final DiscoverySystem discovery;
    private final Duration timeout;
    private final BenchProgress progress;

    /** @param timeout the benchmark fails if the instances' start, or the detection of a fault, takes longer */
    public DetectionBenchmark(String system, DiscoverySystem discovery, Duration timeout, BenchProgress progress) {
        this.system = system;
        this.discovery = discovery;
        this.timeout = timeout;
        this.progress = progress;
    }

    /** An instance, and the faults that it gets one after another. */
    private record Trial(List<InstanceFault> faults, HttpService service, SupervisedProcess agent) {
        List<SupervisedProcess> processes() {
            return List.of(service.process(), agent);
        }
    }

    private record Measurement(InstanceFault fault, double seconds) {}

    /**
     * Starts the system and measures. Kills the instances and agents before it returns, and if this JVM exits.
     *
     * @param firstPort the port of the healthy instance, after which each sample uses two more
     */
    public List<DetectionResult> run(List<InstanceFault> faults, int samples, Path directory, int firstPort)
            throws IOException, InterruptedException {
        List<InstanceFault> ordered = faults.stream().distinct().sorted().toList();
        List<InstanceFault> hostFaults =
                ordered.stream().filter(InstanceFault::affectsAgent).toList();
        List<InstanceFault> serviceFaults =
                ordered.stream().filter(fault -> !fault.affectsAgent()).toList();
        List<HttpService> sharing = new ArrayList<>(List.of(HttpService.create(HEALTHY_ID, firstPort, directory)));
        for (int i = 1; i <= samples && !serviceFaults.isEmpty(); i++) {
            sharing.add(HttpService.create("service-" + i, firstPort + i, directory));
        }
        SupervisedProcess sharedAgent = discovery.agent("agent", sharing);
        List<Trial> trials = new ArrayList<>();
        for (HttpService service : sharing) {
            trials.add(new Trial(service.id().equals(HEALTHY_ID) ? List.of() : serviceFaults, service, sharedAgent));
        }
        for (int i = 1; i <= samples && !hostFaults.isEmpty(); i++) {
            HttpService service = HttpService.create("host-" + i, firstPort + samples + i, directory);
            trials.add(new Trial(hostFaults, service, discovery.agent("agent-" + i, List.of(service))));
        }

        progress.print("%s: starting the servers", system);
        discovery.start();
        try (NodeGroup group = new NodeGroup(trials.stream()
                .flatMap(trial -> trial.processes().stream())
                .distinct()
                .toList())) {
            progress.print("%s: starting %d instances and their agents", system, trials.size());
            group.start();
            for (Trial trial : trials) {
                awaitCallable(trial);
            }
            List<Measurement> measurements = measureAll(trials);
            return ordered.stream().map(fault -> summarize(fault, measurements)).toList();
        }
    }

    private DetectionResult summarize(InstanceFault fault, List<Measurement> measurements) {
        List<Double> seconds = measurements.stream()
                .filter(measurement -> measurement.fault() == fault)
                .map(Measurement::seconds)
                .toList();
        return DetectionResult.of(system, fault, seconds);
    }

    private List<Measurement> measureAll(List<Trial> trials) throws IOException, InterruptedException {
        ExecutorService concurrent = Executors.newVirtualThreadPerTaskExecutor();
        ExecutorService sequential = Executors.newSingleThreadExecutor();
        try {
            List<Future<List<Measurement>>> results = new ArrayList<>();
            for (Trial trial : trials) {
                boolean independent = discovery.detectsHostsIndependently()
                        || trial.faults().stream().noneMatch(InstanceFault::affectsAgent);
                results.add((independent ? concurrent : sequential).submit(() -> runTrial(trial)));
            }
            List<Measurement> measurements = new ArrayList<>();
            for (Future<List<Measurement>> result : results) {
                measurements.addAll(result.get());
            }
            return measurements;
        } catch (ExecutionException e) {
            throw new IOException(
                    system + ": " + Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
        } finally {
            concurrent.shutdownNow();
            sequential.shutdownNow();
        }
    }

    private List<Measurement> runTrial(Trial trial) throws IOException, InterruptedException {
        List<Measurement> measurements = new ArrayList<>();
        for (InstanceFault fault : trial.faults()) {
            if (!measurements.isEmpty()) {
                recover(trial);
            }
            measurements.add(new Measurement(fault, measure(trial, fault)));
        }
        return measurements;
    }

    private void recover(Trial trial) throws IOException, InterruptedException {
        Files.deleteIfExists(trial.service().failureFile());
        for (SupervisedProcess process : trial.processes()) {
            process.resume();
        }
        awaitCallable(trial);
    }

    private void awaitCallable(Trial trial) throws IOException, InterruptedException {
        String id = trial.service().id();
        NodeGroup.awaitReady(trial.processes(), () -> discovery.callableIds().contains(id), timeout);
    }

    private double measure(Trial trial, InstanceFault fault) throws IOException, InterruptedException {
        String id = trial.service().id();
        // Lets the system settle for one period, and injects the fault at a random phase of the next one.
        long periodMs = discovery.period(fault).toMillis();
        Thread.sleep(periodMs + ThreadLocalRandom.current().nextLong(periodMs));
        requireCallable(id);
        long startNanos = System.nanoTime();
        fault.inject(trial.service(), trial.agent());
        if (!ConditionPoller.await(
                timeout.toMillis(),
                POLL_INTERVAL_MS,
                () -> !discovery.callableIds().contains(id))) {
            throw new IOException("the caller still uses " + id + " after " + timeout.toSeconds() + " s");
        }
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        requireCallable(HEALTHY_ID);
        progress.print("%s: %s (%s) was dropped after %.1f s", system, id, fault.label(), seconds);
        return seconds;
    }

    private void requireCallable(String id) throws IOException {
        if (!discovery.callableIds().contains(id)) {
            throw new IOException("the instance " + id + " was dropped without a fault; the machine may be overloaded");
        }
    }
}
