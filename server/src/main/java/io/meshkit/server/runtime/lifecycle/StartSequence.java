package io.meshkit.server.runtime.lifecycle;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.meshkit.raft.StartupException;
import io.meshkit.server.runtime.config.ConfigException;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the steps of a node's start-up, naming and timing each one, so that a failed or slow start shows which step is
 * responsible. The times are logged and exported as metrics, and a {@link ServerHook} is notified of the progress. Not
 * thread-safe, except for {@link #ready}.
 */
public final class StartSequence {
    private final LongSupplier nanoTime;
    private final ServerHook hook;
    private final long beganNanos;
    private final List<StepDuration> steps = new ArrayList<>();
    private Optional<String> failure = Optional.empty();
    private volatile long completedAtNanos;
    private volatile long readinessWaitNanos;

    /** A start-up step that returns a result. An IllegalArgumentException means invalid external input. */
    @FunctionalInterface
    public interface Step<T> {
        T run() throws ConfigException, StartupException, IOException;
    }

    /** A start-up step without a result. */
    @FunctionalInterface
    public interface Action {
        void run() throws ConfigException, StartupException, IOException;
    }

    private record StepDuration(String name, long nanos) {}

    public StartSequence(LongSupplier nanoTime, ServerHook hook) {
        this.nanoTime = nanoTime;
        this.hook = hook;
        this.beganNanos = nanoTime.getAsLong();
    }

    /**
     * Runs the next step.
     *
     * @throws StartupException also for an I/O error or an illegal argument
     */
    public <T> T runStep(String name, Step<T> step) throws ConfigException, StartupException {
        hook.starting(name);
        long stepStartNanos = nanoTime.getAsLong();
        boolean succeeded = false;
        try {
            T result = step.run();
            succeeded = true;
            return result;
        } catch (IOException | IllegalArgumentException e) {
            throw new StartupException(FileErrors.describe(e), "See the node's log for details.", e);
        } finally {
            long nanos = nanoTime.getAsLong() - stepStartNanos;
            steps.add(new StepDuration(name, nanos));
            if (!succeeded) {
                failure = Optional.of("step '" + name + "' failed after " + toMillis(nanos) + " ms");
            }
        }
    }

    public void run(String name, Action action) throws ConfigException, StartupException {
        runStep(name, () -> {
            action.run();
            return true;
        });
    }

    /** Reports that the current step is waiting for other members. */
    public void waiting(String reason) {
        hook.waiting(reason);
    }

    /** Describes the step that failed, if any, and its duration. */
    public Optional<String> failure() {
        return failure;
    }

    /** Logs the steps' durations, exports them as metrics, and notifies the hook that start-up is complete. */
    public void complete(MetricRegistry metrics) {
        for (StepDuration step : steps) {
            metrics.register("meshkit_start_step_seconds{step=\"" + step.name() + "\"}", (Gauge<Number>)
                    () -> step.nanos() / 1e9);
        }
        metrics.register(
                "meshkit_start_step_seconds{step=\"readiness\"}", (Gauge<Number>) () -> readinessWaitNanos / 1e9);
        log().info(
                        "Started in {} ms: {}",
                        toMillis(nanoTime.getAsLong() - beganNanos),
                        steps.stream()
                                .map(step -> step.name() + " " + toMillis(step.nanos()))
                                .collect(Collectors.joining(", ")));
        completedAtNanos = nanoTime.getAsLong();
        hook.started();
    }

    /** Records that the node has become ready. May be called from any thread. */
    void ready() {
        readinessWaitNanos = nanoTime.getAsLong() - completedAtNanos;
        log().info("Ready {} ms after startup began", toMillis(nanoTime.getAsLong() - beganNanos));
        hook.ready();
    }

    /** Looks up the logger on each use, because the first steps run before logging is configured. */
    private static Logger log() {
        return LoggerFactory.getLogger(StartSequence.class);
    }

    private static long toMillis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos);
    }
}
