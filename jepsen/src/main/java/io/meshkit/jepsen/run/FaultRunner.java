package io.meshkit.jepsen.run;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.meshkit.jepsen.history.EventType;
import io.meshkit.jepsen.history.HistoryWriter;
import io.meshkit.jepsen.nemesis.FaultContext;
import io.meshkit.jepsen.nemesis.FaultSchedule;
import io.meshkit.jepsen.nemesis.FaultSchedule.Step;
import io.meshkit.jepsen.nemesis.Injection;
import io.meshkit.jepsen.nemesis.Nemesis;
import io.meshkit.jepsen.report.Fault;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs a fault test's schedule on a background thread while clients generate load. It injects each fault through its
 * injector (nemesis), heals it after its duration, and records both events in the test's history. Some injectors, such
 * as the rolling upgrade, need a whole sequence of injections; while such a sequence is unfinished, the runner keeps
 * calling the injector and the load phase is extended.
 */
final class FaultRunner implements AutoCloseable {
    private static final String PROCESS = "nemesis";
    private static final long STOP_TIMEOUT_MS = 180_000;

    /** Unfinished faults can extend the load to at most this multiple of its planned duration. */
    static final int LOAD_EXTENSION_FACTOR_MAX = 5;

    /** Waits for a limited time until every node is ready. */
    interface RecoveryWait {
        void await() throws InterruptedException;
    }

    private final FaultSchedule schedule;
    private final Duration loadDuration;
    private final Map<String, Nemesis> nemeses;
    private final FaultContext faultContext;
    private final RecoveryWait recoveryWait;
    private final HistoryWriter history;
    private final PrintStream out;
    private final List<Fault> healedFaults = new ArrayList<>();
    private @Nullable Thread thread;
    private volatile @Nullable Exception failure;
    private volatile boolean stopped;
    private volatile boolean hasRemainingSteps;
    private volatile long startNanos;

    FaultRunner(
            FaultSchedule schedule,
            Duration loadDuration,
            Map<String, Nemesis> nemeses,
            FaultContext faultContext,
            RecoveryWait recoveryWait,
            HistoryWriter history,
            PrintStream out) {
        this.schedule = schedule;
        this.loadDuration = loadDuration;
        this.nemeses = nemeses;
        this.faultContext = faultContext;
        this.recoveryWait = recoveryWait;
        this.history = history;
        this.out = out;
    }

    /** Starts the schedule. */
    void start() {
        startNanos = System.nanoTime();
        hasRemainingSteps = schedule.waitsForRecovery();
        thread = Thread.ofPlatform().name("nemesis").start(() -> {
            try {
                if (schedule.waitsForRecovery()) {
                    runWithRecoveryWaits();
                } else {
                    runOnSchedule();
                }
                while (!stopped && hasUnfinishedFaults()) {
                    continueUnfinishedFaults();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (IOException | RuntimeException e) {
                failure = e;
            }
        });
    }

    private void runOnSchedule() throws IOException, InterruptedException {
        for (Step step : schedule.steps()) {
            sleepUntil(step.startMs());
            if (stopped) {
                return;
            }
            if (hasTimeFor(step)) {
                injectAndHeal(step);
            }
        }
    }

    /**
     * Runs the steps, and waits for recovery after each. Otherwise the next fault could hit while a node is still
     * starting, and so affect a majority. Each wait delays the later steps.
     */
    private void runWithRecoveryWaits() throws IOException, InterruptedException {
        long delayMs = 0;
        for (Step step : schedule.steps()) {
            sleepUntil(step.startMs() + delayMs);
            if (stopped) {
                return;
            }
            injectAndHeal(new Step(step.nemesis(), step.startMs() + delayMs, step.durationMs()));
            recoveryWait.await();
            delayMs = elapsedMs() - step.startMs() - step.durationMs();
        }
        hasRemainingSteps = false;
    }

    /** Returns true if the load must be extended because faults are unfinished. Called on any thread. */
    boolean hasUnfinishedFaults() {
        return failure == null
                && (hasRemainingSteps || nemeses.values().stream().anyMatch(Nemesis::isUnfinished))
                && System.nanoTime() - startNanos < loadDuration.toNanos() * LOAD_EXTENSION_FACTOR_MAX;
    }

    private void continueUnfinishedFaults() throws IOException, InterruptedException {
        for (Map.Entry<String, Nemesis> entry : nemeses.entrySet()) {
            if (!stopped && entry.getValue().isUnfinished()) {
                injectAndHeal(new Step(entry.getKey(), elapsedMs(), 0));
            }
        }
    }

    /** Returns true if enough of the load phase remains for the step's fault, as earlier faults may have overrun. */
    private boolean hasTimeFor(Step step) {
        return System.nanoTime()
                        - startNanos
                        + nemesis(step).requiredLoadDuration().toNanos()
                <= loadDuration.toNanos();
    }

    private Nemesis nemesis(Step step) {
        Nemesis nemesis = nemeses.get(step.nemesis());
        if (nemesis == null) {
            throw new IllegalStateException("unknown nemesis " + step.nemesis());
        }
        return nemesis;
    }

    private void injectAndHeal(Step step) throws IOException, InterruptedException {
        Nemesis nemesis = nemesis(step);
        long fromNanos = System.nanoTime();
        Injection injection = nemesis.inject(faultContext);
        try {
            record("start-" + step.nemesis(), injection.value());
            out.printf(Locale.ROOT, "%6.1f s  %s: %s%n", elapsedSeconds(), step.nemesis(), injection.target());
            sleepUntil(step.startMs() + step.durationMs());
        } finally {
            SequencedMap<String, Long> evidence = injection.heal();
            Fault fault = new Fault(step.nemesis(), injection.target(), fromNanos, System.nanoTime(), evidence);
            JsonObject value = new JsonObject();
            evidence.forEach(value::addProperty);
            record("stop-" + step.nemesis(), value);
            out.printf(Locale.ROOT, "%6.1f s  healed; %s%n", elapsedSeconds(), describeEvidence(fault));
            synchronized (healedFaults) {
                healedFaults.add(fault);
            }
        }
    }

    /** Formats the counters that prove that the fault took effect; "NOT SHOWN" means that they do not. */
    static String describeEvidence(Fault fault) {
        return fault.tookEffect() ? "shown by " + fault.evidence() : "NOT SHOWN: " + fault.evidence();
    }

    private long elapsedMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }

    private double elapsedSeconds() {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    private void sleepUntil(long atMs) throws InterruptedException {
        long remainingNanos = TimeUnit.MILLISECONDS.toNanos(atMs) - (System.nanoTime() - startNanos);
        if (remainingNanos > 0) {
            TimeUnit.NANOSECONDS.sleep(remainingNanos);
        }
    }

    private void record(String eventName, JsonElement value) {
        history.append(PROCESS, EventType.INFO, eventName, null, value);
    }

    /**
     * Waits until the last fault is healed, and returns all faults.
     *
     * @throws IOException if one could not be injected
     */
    List<Fault> finish() throws IOException, InterruptedException {
        stopped = true;
        Thread faultThread = thread;
        if (faultThread != null) {
            faultThread.join(STOP_TIMEOUT_MS);
            if (faultThread.isAlive()) {
                throw new IOException("the nemesis did not stop");
            }
        }
        Exception error = failure;
        if (error != null) {
            throw new IOException("a fault could not be injected: " + error, error);
        }
        synchronized (healedFaults) {
            List<Fault> faults = new ArrayList<>(healedFaults);
            for (String name : nemeses.keySet()) {
                if (healedFaults.stream().noneMatch(fault -> fault.name().equals(name))
                        && schedule.steps().stream()
                                .anyMatch(step -> step.nemesis().equals(name))) {
                    long now = System.nanoTime();
                    faults.add(new Fault(
                            name, "never ran: the other faults used up the time", now, now, new LinkedHashMap<>()));
                }
            }
            return List.copyOf(faults);
        }
    }

    /** Aborts the schedule and heals the active fault. */
    @Override
    public void close() throws InterruptedException {
        stopped = true;
        Thread faultThread = thread;
        if (faultThread != null) {
            faultThread.interrupt();
            faultThread.join(STOP_TIMEOUT_MS);
        }
    }
}
