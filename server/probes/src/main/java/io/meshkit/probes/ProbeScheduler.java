package io.meshkit.probes;

import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ProbeResult;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs the health probes of a registry node or of the standalone probe agent, and keeps their recent results. Each
 * probe runs at its own interval, with jitter and a timeout, on a separate thread, so that one that hangs delays no
 * other. Thread-safe.
 */
public final class ProbeScheduler implements AutoCloseable {
    /** A probe that was interrupted at its timeout has this long to return before it is reported as hanging. */
    private static final long INTERRUPT_GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long INTERRUPT_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final String source;
    private final Environment environment;
    private final Map<String, ScheduledProbe> scheduledProbes = new TreeMap<>();
    private final List<Consumer<ProbeResult>> listeners = new CopyOnWriteArrayList<>();
    private boolean closed;

    /** The clocks, randomness and threads that the scheduler uses. Tests supply their own, and call {@link #tick}. */
    public record Environment(LongSupplier nanos, InstantSource clock, RandomGenerator random, Executor executor) {}

    public ProbeScheduler(String source, Environment environment) {
        this.source = source;
        this.environment = environment;
    }

    /**
     * Starts a scheduler on its own thread.
     *
     * @param source the name of the node or agent, which results carry
     */
    public static ProbeScheduler start(String source) {
        return start(source, InstantSource.system());
    }

    /** Like {@link #start(String)}, with the clock that provides the results' timestamps. */
    public static ProbeScheduler start(String source, InstantSource clock) {
        ProbeScheduler scheduler = new ProbeScheduler(
                source, new Environment(System::nanoTime, clock, new Random(), Thread::startVirtualThread));
        Thread.ofVirtual().name("probes").start(scheduler::loop);
        return scheduler;
    }

    private synchronized void loop() {
        try {
            while (!closed) {
                TimeUnit.NANOSECONDS.timedWait(this, Math.max(1, tick()));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Adds a listener that receives all results in order. It must not block or throw. */
    public void addListener(Consumer<ProbeResult> listener) {
        listeners.add(listener);
    }

    /**
     * Replaces the set of probes. A probe with an existing name keeps its results. The first run of a new or changed
     * probe is at a random time within its interval.
     */
    public synchronized void configure(List<ProbeKinds.ConfiguredProbe> probes) {
        Map<String, ScheduledProbe> previousProbes = new HashMap<>(scheduledProbes);
        scheduledProbes.clear();
        for (ProbeKinds.ConfiguredProbe probe : probes) {
            ScheduledProbe scheduledProbe = previousProbes.remove(probe.spec().getName());
            if (scheduledProbe == null || !scheduledProbe.definition.spec().equals(probe.spec())) {
                scheduledProbe = scheduledProbe == null ? new ScheduledProbe(probe) : scheduledProbe;
                scheduledProbe.definition = probe;
                scheduledProbe.dueNanos = environment.nanos().getAsLong()
                        + environment
                                .random()
                                .nextLong(Durations.toNanos(probe.spec().getInterval()));
            }
            scheduledProbes.put(probe.spec().getName(), scheduledProbe);
        }
        previousProbes.values().forEach(ScheduledProbe::cancelRun);
        notifyAll();
    }

    /** Starts the runs that are due and times out overdue ones. Returns the nanoseconds until the next deadline. */
    public synchronized long tick() {
        long waitNanos = TimeUnit.DAYS.toNanos(1);
        for (ScheduledProbe scheduledProbe : List.copyOf(scheduledProbes.values())) {
            if (scheduledProbe.nanosUntilDeadline() <= 0) {
                scheduledProbe.onDeadline();
            }
            waitNanos = Math.min(waitNanos, scheduledProbe.nanosUntilDeadline());
        }
        return waitNanos;
    }

    /**
     * Runs a probe at once, unless it is already running, and returns a future of that run's result.
     *
     * @throws RegistryException NOT_FOUND if there is no such probe
     */
    public synchronized CompletableFuture<ProbeResult> run(String name) {
        ScheduledProbe scheduledProbe = requireProbe(name);
        notifyAll();
        return (scheduledProbe.currentRun == null ? scheduledProbe.startRun() : scheduledProbe.currentRun)
                .result.copy();
    }

    /** Returns the last result of each probe, ordered by name. */
    public synchronized List<ProbeResult> latest() {
        return scheduledProbes.values().stream()
                .map(scheduledProbe -> scheduledProbe
                        .history
                        .last()
                        .orElseGet(() -> scheduledProbe.newResultBuilder().build()))
                .toList();
    }

    /**
     * Returns the probe's recent results, oldest first.
     *
     * @throws RegistryException NOT_FOUND if there is no such probe
     */
    public synchronized List<ProbeResult> history(String name) {
        return requireProbe(name).history.results();
    }

    private ScheduledProbe requireProbe(String name) {
        return Optional.ofNullable(scheduledProbes.get(name)).orElseThrow(() -> notFound(source, name));
    }

    @Override
    public synchronized void close() {
        closed = true;
        configure(List.of());
    }

    /** One probe with its schedule and recent results. */
    private final class ScheduledProbe {
        final ProbeHistory history = new ProbeHistory();

        /** True while the probe is executing, which may continue after a timeout. */
        final AtomicBoolean busy = new AtomicBoolean();

        ProbeKinds.ConfiguredProbe definition;
        long dueNanos;
        long graceEndNanos = environment.nanos().getAsLong();

        @Nullable
        Run currentRun;

        ScheduledProbe(ProbeKinds.ConfiguredProbe definition) {
            this.definition = definition;
        }

        ProbeResult.Builder newResultBuilder() {
            return ProbeResult.newBuilder()
                    .setSource(source)
                    .setProbe(definition.spec().getName())
                    .setKind(definition.spec().getKind())
                    .putAllTags(definition.spec().getTagsMap());
        }

        long nanosUntilDeadline() {
            return (currentRun == null
                            ? dueNanos
                            : currentRun.startNanos
                                    + Durations.toNanos(definition.spec().getTimeout()))
                    - environment.nanos().getAsLong();
        }

        /** Times out the current run if there is one, and otherwise starts the next run. */
        void onDeadline() {
            Run overdueRun = currentRun;
            long now = environment.nanos().getAsLong();
            if (overdueRun != null) {
                String output = definition.probe().outputSoFar();
                long timeoutMs = Durations.toMillis(definition.spec().getTimeout());
                overdueRun.complete(Probe.Outcome.failure(
                        "no result within " + timeoutMs + " ms" + (output.isEmpty() ? "" : ": " + output)));
                overdueRun.task.cancel(true);
                graceEndNanos = now + INTERRUPT_GRACE_NANOS;
            } else if (busy.get() && now - graceEndNanos < 0) {
                // The interrupted run has not returned yet, so postpone the next one during the grace period.
                dueNanos = now + INTERRUPT_POLL_NANOS;
            } else {
                startRun();
            }
        }

        Run startRun() {
            Run run = new Run(this);
            currentRun = run;
            long interval = Durations.toNanos(definition.spec().getInterval());
            long jitter = interval / 100 * definition.spec().getJitterPercent();
            dueNanos = run.startNanos + interval + environment.random().nextLong(-jitter, jitter + 1);
            environment.executor().execute(run.task);
            return run;
        }

        void cancelRun() {
            if (currentRun != null) {
                currentRun.result.completeExceptionally(
                        notFound(source, definition.spec().getName()));
                currentRun.task.cancel(true);
            }
        }
    }

    /** One execution of a probe. */
    private final class Run {
        final long startNanos = environment.nanos().getAsLong();
        final long startMs = environment.clock().millis();
        final CompletableFuture<ProbeResult> result = new CompletableFuture<>();
        final ScheduledProbe scheduledProbe;
        final FutureTask<Boolean> task;

        Run(ScheduledProbe scheduledProbe) {
            this.scheduledProbe = scheduledProbe;
            Probe probe = scheduledProbe.definition.probe();
            this.task = new FutureTask<>(() -> complete(runProbe(probe)), true);
        }

        private Probe.Outcome runProbe(Probe probe) {
            if (scheduledProbe.busy.getAndSet(true)) {
                return Probe.Outcome.failure("the previous run timed out and has not finished yet");
            }
            try {
                return probe.run();
            } catch (Exception e) {
                return Probe.Outcome.of(
                        false,
                        Objects.requireNonNullElse(e.getMessage(), e.getClass().getSimpleName()));
            } finally {
                scheduledProbe.busy.set(false);
            }
        }

        void complete(Probe.Outcome outcome) {
            long elapsedNanos = environment.nanos().getAsLong() - startNanos;
            synchronized (ProbeScheduler.this) {
                if (result.isDone()) {
                    return;
                }
                scheduledProbe.currentRun = null;
                ProbeResult.Builder run = scheduledProbe
                        .newResultBuilder()
                        .setTime(Timestamps.fromMillis(startMs))
                        .setLatency(Durations.fromMicros((outcome.latency() == null
                                        ? elapsedNanos
                                        : outcome.latency().toNanos())
                                / 1_000))
                        .setNextBy(Timestamps.fromMillis(startMs
                                + TimeUnit.NANOSECONDS.toMillis(
                                        Math.max(elapsedNanos, scheduledProbe.dueNanos - startNanos))));
                ProbeResult recordedResult = scheduledProbe.history.add(scheduledProbe.definition.spec(), run, outcome);
                listeners.forEach(listener -> listener.accept(recordedResult));
                result.complete(recordedResult);
                ProbeScheduler.this.notifyAll();
            }
        }
    }

    private static RegistryException notFound(String source, String name) {
        return RegistryException.of(
                ErrorCode.NOT_FOUND,
                source + " has no probe " + name,
                "To list the probes, run: omnirelay mesh probes list");
    }
}
