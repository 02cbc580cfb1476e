package io.meshkit.server.security.admission;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.grpc.MethodDescriptor;
import io.meshkit.options.Scope;
import io.meshkit.server.security.admission.WaitingTasks.Priority;
import io.omnirelay.transport.CallScheduler;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Provides the executors on which client calls and TLS handshakes run, so that a busy node does the most important work
 * first. A call or handshake runs as a series of tasks, called steps. The executors feed one priority queue, the
 * {@link TaskPacer}. From highest to lowest, its priorities are: STARTED, for later steps of work that has begun; HIGH,
 * for lease keep-alives, administration and health checks; NORMAL, for small calls; and LOW, for the first step of
 * lists, streams and handshakes. Keep-alives are batched by {@link BatchingExecutor}. Thread-safe.
 */
public final class CallPriorities implements CallScheduler, AutoCloseable {
    private final Executor threads;
    private final TaskPacer pacer;
    private final BatchingExecutor keepAlives;
    private final Executor laterSteps;
    private final Map<String, Scope> scopes;

    CallPriorities(Executor threads, TaskPacer pacer, Map<String, Scope> scopes) {
        this.threads = threads;
        this.pacer = pacer;
        this.keepAlives = new BatchingExecutor(executorFor(Priority.HIGH));
        this.laterSteps = executorFor(Priority.STARTED);
        this.scopes = Map.copyOf(scopes);
    }

    /**
     * @param threads starts a virtual thread for each task
     * @param scopes the access scope that each RPC requires, by full method name
     */
    public static CallPriorities start(Executor threads, Map<String, Scope> scopes, MetricRegistry metrics) {
        TaskPacer pacer = new TaskPacer(threads, System::nanoTime);
        metrics.register("meshkit_admission_tasks_waiting", (Gauge<Integer>) pacer::waiting);
        pacer.start();
        return new CallPriorities(threads, pacer, scopes);
    }

    @Override
    public void execute(Runnable task) {
        pacer.execute(Priority.HIGH, task);
    }

    @Override
    public Executor forHandshake() {
        return inSteps(executorFor(Priority.LOW), laterSteps);
    }

    @Override
    public Executor forCall(MethodDescriptor<?, ?> method) {
        // The later steps of a keep-alive are few and short, so they need not wait behind those of other calls.
        return CallKind.of(method, scopes) == CallKind.KEEP_ALIVE
                ? inSteps(keepAlives, threads)
                : inSteps(executorFor(priority(method, scopes)), laterSteps);
    }

    /** Returns an executor that runs its first task on {@code first}, and all others on {@code later}. */
    private static Executor inSteps(Executor first, Executor later) {
        AtomicBoolean started = new AtomicBoolean();
        return task -> (started.getAndSet(true) ? later : first).execute(task);
    }

    /** Returns the executor for a started call's background work, such as reading a watch's initial state. */
    public Executor forLaterSteps() {
        return laterSteps;
    }

    Executor forRoute(CallKind kind) {
        return executorFor(priority(kind));
    }

    private Executor executorFor(Priority priority) {
        return task -> pacer.execute(priority, task);
    }

    static Priority priority(MethodDescriptor<?, ?> method, Map<String, Scope> scopes) {
        return priority(CallKind.of(method, scopes));
    }

    private static Priority priority(CallKind kind) {
        return switch (kind) {
            case HEALTH, KEEP_ALIVE, ADMINISTRATION -> Priority.HIGH;
            case SMALL, METRICS -> Priority.NORMAL;
            case LIST, SCAN, WATCH, BACKUP, XDS_STREAM, PROBE_STREAM -> Priority.LOW;
        };
    }

    @Override
    public void close() {
        pacer.close();
    }
}
