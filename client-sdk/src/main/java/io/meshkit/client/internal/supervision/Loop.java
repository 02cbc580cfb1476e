package io.meshkit.client.internal.supervision;

import io.meshkit.api.RegistryException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Repeats the step of a background task, as a Kubernetes controller repeats its reconcile function. A step is ordinary
 * blocking code that does whatever is due and returns the pause until the next step. If it throws, the loop reports
 * the problem and backs off.
 *
 * <p>Steps never overlap. Each runs on a platform thread, and a pause holds no thread (docs/adr/clients.md). The loop
 * begins with its first wake-up, and closing its supervision cancels every pause. A wake-up without a delay then still
 * runs one step. Thread-safe.
 */
public final class Loop {
    /** The pause of a task that has nothing to do. */
    public static final Duration UNTIL_WOKEN = ChronoUnit.FOREVER.getDuration();

    /** What a loop repeats. */
    @FunctionalInterface
    public interface Task {
        /** Does what is due, and returns the pause. It may wait for calls, but not long for the application's code. */
        Duration step();

        /** Returns the pause after a step has thrown. The problem has been reported. */
        default Duration onFailure(RegistryException problem, Duration backoff) {
            return backoff;
        }
    }

    private final Supervision supervision;
    private final Supervisor supervisor;
    private final Supplier<CompletableFuture<Duration>> step;
    private final BiFunction<RegistryException, Duration, Duration> onFailure;

    // Guarded by this.
    /** When the next step is due, or null if none is. */
    private @Nullable Long dueNanos;

    /** Completes when the step in progress ends, or is null between steps. */
    private @Nullable CompletableFuture<Void> currentStep;

    /** Only the timer with this id may start a step. */
    private long timerId;

    private boolean isBackingOff;
    private boolean isRetryRequested;

    public Loop(Supervision supervision, Task task) {
        this(supervision, () -> CompletableFuture.completedFuture(task.step()), task::onFailure);
    }

    private Loop(
            Supervision supervision,
            Supplier<CompletableFuture<Duration>> step,
            BiFunction<RegistryException, Duration, Duration> onFailure) {
        this.supervision = supervision;
        this.supervisor = supervision.supervisor();
        this.step = step;
        this.onFailure = onFailure;
    }

    /** Returns a loop whose step holds no thread while it waits, for tasks of which a client may have thousands. */
    public static Loop async(Supervision supervision, Supplier<CompletableFuture<Duration>> step) {
        return new Loop(supervision, step, (_, backoff) -> backoff);
    }

    /** Starts a step after this delay at the latest, unless the loop is backing off. Does not block. */
    public synchronized void wakeWithin(Duration delay) {
        if (!isBackingOff) {
            startWithin(delay);
        }
    }

    /** Like {@link #wakeWithin}, and also shortens a backoff, because the cause of the failure may be gone. */
    public synchronized void retryWithin(Duration delay) {
        isRetryRequested = true;
        startWithin(delay);
    }

    /** Returns a future that completes when the step in progress, if any, has ended. */
    public synchronized CompletableFuture<Void> currentStep() {
        return currentStep == null ? CompletableFuture.completedFuture(null) : currentStep.copy();
    }

    private void startWithin(Duration delay) {
        if (bringForward(delay) && currentStep == null) {
            startTimer();
        }
    }

    /** Returns false if a step is due by then anyway. */
    private boolean bringForward(Duration delay) {
        if (delay.equals(UNTIL_WOKEN)) {
            return false;
        }
        long nanos = supervisor.nanoTime() + Math.max(0, delay.toNanos());
        if (dueNanos != null && dueNanos - nanos <= 0) {
            return false;
        }
        dueNanos = nanos;
        return true;
    }

    private void startTimer() {
        if (dueNanos == null) {
            return;
        }
        long id = ++timerId;
        Runnable start = () -> supervisor.execute(() -> run(id));
        long delayNanos = dueNanos - supervisor.nanoTime();
        if (delayNanos > 0) {
            supervision.schedule(start, delayNanos);
        } else {
            start.run();
        }
    }

    private void run(long id) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        synchronized (this) {
            if (id != timerId) {
                return;
            }
            dueNanos = null;
            isBackingOff = false;
            isRetryRequested = false;
            currentStep = ended;
        }
        var unused = CompletableFuture.completedFuture(step)
                .thenCompose(Supplier::get)
                .whenComplete((pause, failure) -> {
                    if (failure == null) {
                        supervision.succeeded();
                        endStep(pause, false);
                    } else {
                        fail(Problems.of(failure));
                    }
                })
                .whenComplete((_, _) -> ended.complete(null));
    }

    private void fail(RegistryException problem) {
        Duration pause = Duration.ofNanos(supervision.nextBackoffNanos());
        try {
            supervision.failed(problem);
            pause = onFailure.apply(problem, pause);
        } finally {
            endStep(pause, true);
        }
    }

    private synchronized void endStep(Duration pause, boolean hasFailed) {
        currentStep = null;
        isBackingOff = hasFailed;
        if (hasFailed && !isRetryRequested) {
            dueNanos = null;
        }
        if (!supervision.isClosed()) {
            var unused = bringForward(pause);
            startTimer();
        }
    }
}
