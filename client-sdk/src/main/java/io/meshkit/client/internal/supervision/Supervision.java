package io.meshkit.client.internal.supervision;

import io.meshkit.api.RegistryException;
import io.meshkit.client.TaskStatus;
import io.meshkit.client.TaskStatus.State;
import io.meshkit.client.internal.threads.ApplicationCode;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The handle through which a background task reports its successes and failures, and schedules its retries.
 *
 * <p>A task that does several things at once gives each a {@linkplain #part part}, which fails, backs off and recovers
 * by itself. The task's state is the worst of its parts. A class such as an informer can therefore be a task of its own
 * or a part of another one, and need not know which. Thread-safe.
 */
public final class Supervision {
    /** Long enough for a reconnect after the election of a Raft leader. */
    static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** Keeps the exponent of the backoff within the bits of a long. */
    private static final int FAILURES_MAX = 62;

    private final SupervisedTask task;
    private final @Nullable Supervision parent;
    private volatile boolean closed;

    /** True if {@link #succeeded} has nothing to change, which is checked for every message of a watch. */
    private volatile boolean healthy;

    private volatile @Nullable RegistryException failure;
    private int failures;
    private long successes;

    Supervision(SupervisedTask task, @Nullable Supervision parent) {
        this.task = task;
        this.parent = parent;
    }

    /** Returns a new part. Closing this supervision closes it too. */
    public Supervision part() {
        return new Supervision(task, this);
    }

    /**
     * Returns a guard for the application's code, which will run with the class loader of the current thread.
     *
     * @param description names the code in warnings, such as "the listener"
     */
    public Callback callback(String description) {
        return callback(description, ApplicationCode.ofCurrentThread());
    }

    /** Like {@link #callback(String)}, for code that was registered earlier. */
    public Callback callback(String description, ApplicationCode origin) {
        return new Callback(description, origin, part(), task);
    }

    Supervisor supervisor() {
        return task.supervisor();
    }

    /** Returns the status of the whole task. */
    public TaskStatus status() {
        return task.status();
    }

    /** Returns the failure since the last success, even if it is too recent to show in the status. */
    public @Nullable RegistryException currentFailure() {
        return failure;
    }

    /** Ends this part's problem, and resets its backoff. */
    public void succeeded() {
        if (healthy) {
            return;
        }
        synchronized (this) {
            healthy = true;
            failure = null;
            failures = 0;
            successes++;
            if (parent == null) {
                task.markRunning();
            }
            task.clear(this);
        }
    }

    /** Reports a failure that the caller will retry. */
    public void failed(RegistryException problem) {
        report(State.RETRYING, problem);
    }

    /** Reports a problem that does not keep the task from working. */
    public void degraded(RegistryException problem) {
        report(State.DEGRADED, problem);
    }

    private synchronized void report(State severity, RegistryException problem) {
        healthy = false;
        failure = problem;
        task.report(this, severity, problem);
    }

    /** Reports a routine failure, such as a lost connection. It counts only if no success follows within 3 s. */
    public synchronized void failedBriefly(RegistryException problem) {
        boolean isFirst = failure == null;
        healthy = false;
        failure = problem;
        if (isFirst) {
            long successesBefore = successes;
            task.supervisor().schedule(() -> reportUnlessRecovered(successesBefore), GRACE_NANOS);
        } else if (task.hasProblem(this)) {
            failed(problem);
        }
    }

    private synchronized void reportUnlessRecovered(long successesBefore) {
        RegistryException problem = failure;
        if (successes == successesBefore && problem != null) {
            failed(problem);
        }
    }

    /** Reports a failure, and runs the step after the backoff. The step must not block. */
    public void retry(RegistryException problem, Runnable step) {
        failed(problem);
        schedule(step, nextBackoffNanos());
    }

    /** Returns the delay before the next attempt, which grows with each call until {@link #succeeded}. */
    public synchronized long nextBackoffNanos() {
        healthy = false;
        int round = failures;
        failures = Math.min(failures + 1, FAILURES_MAX);
        return task.supervisor().backoffNanos(round);
    }

    /** Runs a step that must not block after the delay, unless this is closed by then. */
    public void schedule(Runnable step, long delayNanos) {
        task.supervisor()
                .schedule(
                        () -> {
                            if (!isClosed()) {
                                step.run();
                            }
                        },
                        delayNanos);
    }

    /** Reports an end that the API documents. The end of a part is a failure of the task, until the part is closed. */
    public void stop(RegistryException reason) {
        stop(reason, "It does not restart automatically.");
    }

    /** Like {@link #stop}, for a task whose id another process has taken over. */
    public void stopWhileReplaced(RegistryException reason) {
        stop(reason, "It resumes if that process leaves.");
    }

    private void stop(RegistryException reason, String outlook) {
        if (parent == null) {
            task.stop(reason, outlook);
        } else {
            failed(reason);
        }
    }

    /** Logs a problem of a task that is closed, and whose status therefore cannot show it. */
    public void warnAfterClose(RegistryException problem) {
        task.warn("was closed, but has not stopped", problem);
    }

    /** Takes back {@link #stop}, after the application has corrected its request. */
    public void restart() {
        healthy = false;
        task.restart();
    }

    /**
     * Sets what closes the task when its client is closed. It runs at once if that has happened, and must not block.
     */
    public void onClientClose(Runnable action) {
        if (parent == null) {
            task.onClientClose(action);
        }
    }

    /** Removes a part's problems, or removes the whole task from the client's list. */
    public void close() {
        closed = true;
        if (parent == null) {
            task.close();
        } else {
            task.clearClosedParts();
        }
    }

    public boolean isClosed() {
        return closed || (parent == null ? task.isClosed() : parent.isClosed());
    }
}
