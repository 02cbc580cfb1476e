package io.meshkit.client.internal.supervision;

import io.meshkit.client.RetryPolicy;
import io.meshkit.client.TaskStatus;
import io.meshkit.client.internal.threads.Blocking;
import io.meshkit.client.internal.threads.Callbacks;
import io.meshkit.client.internal.threads.ClientThreads;
import io.meshkit.client.internal.threads.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.IntToLongFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Keeps the list of one client's background tasks, and closes them with the client. Thread-safe. */
public final class Supervisor {
    /** Applications need not close a task that has stopped, so only the most recent ones are listed. */
    static final int STOPPED_MAX = 100;

    private final Scheduler scheduler;
    private final Executor executor;
    private final LongSupplier nanoTime;
    private final IntToLongFunction backoffNanos;
    private final ProblemLog log;
    private final BlockedCallbacks blockedCallbacks;
    private final Set<SupervisedTask> tasks = new LinkedHashSet<>();
    private final Map<String, SupervisedTask> stoppedByTitle = new LinkedHashMap<>();
    private final Map<CompletableFuture<?>, Runnable> releases = new ConcurrentHashMap<>();
    private boolean closed;

    /** Receives the warnings. */
    @FunctionalInterface
    public interface Log {
        void warn(String message, @Nullable Throwable cause);
    }

    /** Creates a supervisor that logs through SLF4J and backs off as the policy says. */
    public Supervisor(Scheduler scheduler, RetryPolicy policy) {
        this(
                scheduler,
                ClientThreads.BACKGROUND,
                System::nanoTime,
                round -> Backoff.nanos(policy, round),
                new BackgroundLog());
    }

    /**
     * Creates a supervisor.
     *
     * @param executor runs the steps of loops
     * @param backoffNanos maps the number of consecutive failures, counted from 0, to the delay before the next attempt
     */
    public Supervisor(
            Scheduler scheduler, Executor executor, LongSupplier nanoTime, IntToLongFunction backoffNanos, Log log) {
        this.scheduler = scheduler;
        this.executor = executor;
        this.nanoTime = nanoTime;
        this.backoffNanos = backoffNanos;
        this.log = new ProblemLog(scheduler, nanoTime, log);
        this.blockedCallbacks = new BlockedCallbacks(scheduler);
    }

    /**
     * Lists a new task. It replaces a stopped task of the same kind and name.
     *
     * @throws IllegalStateException if the client is closed
     */
    public synchronized Supervision start(TaskStatus.Kind kind, String name) {
        if (closed) {
            throw new IllegalStateException("the client is closed");
        }
        SupervisedTask task = new SupervisedTask(this, kind, name);
        tasks.add(task);
        stoppedByTitle.remove(task.title());
        return new Supervision(task, null);
    }

    /** Returns the status of each task that is not closed. */
    public List<TaskStatus> statuses() {
        return snapshot().stream()
                .map(SupervisedTask::status)
                .filter(status -> status.state() != TaskStatus.State.CLOSED)
                .toList();
    }

    private synchronized List<SupervisedTask> snapshot() {
        List<SupervisedTask> all = new ArrayList<>(tasks);
        all.addAll(stoppedByTitle.values());
        return all;
    }

    synchronized void onStopped(SupervisedTask task) {
        if (tasks.remove(task)) {
            stoppedByTitle.put(task.title(), task);
            if (stoppedByTitle.size() > STOPPED_MAX) {
                stoppedByTitle.remove(stoppedByTitle.keySet().iterator().next());
            }
        }
    }

    synchronized void onRestarted(SupervisedTask task) {
        stoppedByTitle.remove(task.title(), task);
        tasks.add(task);
    }

    synchronized void onClosed(SupervisedTask task) {
        tasks.remove(task);
        stoppedByTitle.remove(task.title(), task);
    }

    /** Makes {@link #close} wait for a call that releases something in the registry, such as a lock. */
    public void awaitOnClose(CompletableFuture<?> release) {
        awaitOnClose(release, () -> {});
    }

    /** Like the other overload, and runs the action on the thread that closes the client, before that thread waits. */
    public void awaitOnClose(CompletableFuture<?> release, Runnable beforeWaiting) {
        if (releases.put(release, beforeWaiting) == null) {
            var unused = release.whenComplete((result, failure) -> releases.remove(release));
        }
    }

    /** Closes all tasks without blocking. The future completes when they have released what they hold. */
    public CompletableFuture<Void> close() {
        synchronized (this) {
            closed = true;
        }
        for (SupervisedTask task : snapshot()) {
            Callbacks.invoke("closing " + task.title(), task::closeWithClient);
        }
        releases.values().forEach(Runnable::run);
        return allReleased();
    }

    /** Closes all tasks, and warns if they have not released what they hold in time. */
    public void closeAndWait(Duration timeout) {
        CompletableFuture<Void> released = close();
        Blocking.awaitUninterruptibly(released, timeout);
        if (!released.isDone()) {
            log.warn(
                    "close",
                    "The client was closed before all its tasks had stopped, so their locks and peers remain until"
                            + " their leases expire. Next step: Close slow tasks before the client, and wait for them.",
                    null);
        }
    }

    /** Returns a future that completes when no release is in flight. */
    public CompletableFuture<Void> allReleased() {
        // One release may start another, as a leader loop that ends while it is campaigning does.
        CompletableFuture<?>[] pending =
                releases.keySet().stream().filter(release -> !release.isDone()).toArray(CompletableFuture<?>[]::new);
        return pending.length == 0
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.allOf(pending)
                        .exceptionally(failure -> null)
                        .thenCompose(done -> allReleased());
    }

    boolean schedule(Runnable step, long delayNanos) {
        return scheduler.schedule(step, delayNanos);
    }

    void execute(Runnable step) {
        executor.execute(step);
    }

    long nanoTime() {
        return nanoTime.getAsLong();
    }

    long backoffNanos(int round) {
        return backoffNanos.applyAsLong(round);
    }

    ProblemLog log() {
        return log;
    }

    BlockedCallbacks blockedCallbacks() {
        return blockedCallbacks;
    }
}
