package io.meshkit.client.internal.threads;

import io.omnirelay.transport.internal.SerialExecutor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Chooses the threads for the application's code, such as listeners and the stages that depend on a call. That code may
 * block, and so may the application's executor, which can run a task on the thread that submits it. Neither is
 * therefore called on a client thread. Thread-safe.
 */
public final class Callbacks {
    private static final int START_TIMEOUT_SECONDS = 10;

    private final @Nullable Executor applicationExecutor;
    private final AtomicBoolean isExecutorStuck = new AtomicBoolean();

    /**
     * Creates the executors.
     *
     * @param applicationExecutor the application's executor, or null for the default pool
     */
    public Callbacks(@Nullable Executor applicationExecutor) {
        this.applicationExecutor = applicationExecutor;
    }

    /**
     * Returns the executor for the stages that depend on a call that the current thread makes. The SDK's own stages do
     * not use the application's executor, which may be busy.
     */
    public Executor forStages() {
        return ClientThreads.isClientThread() ? ClientThreads.BACKGROUND : this::executeStage;
    }

    private void executeStage(Runnable stage) {
        if (applicationExecutor == null || ClientThreads.isClientThread()) {
            executeListener(stage);
        } else {
            submitOrTakeBack(applicationExecutor, stage);
        }
    }

    /** Runs a listener or handler, never on the current thread. */
    public void executeListener(Runnable listener) {
        Executor executor = applicationExecutor;
        ClientThreads.CALLBACKS.execute(executor == null ? listener : () -> submitOrTakeBack(executor, listener));
    }

    /** The application's executor may be stuck, or may discard tasks. A listener must still be called. */
    private void submitOrTakeBack(Executor executor, Runnable listener) {
        CompletableFuture<Void> started = new CompletableFuture<>();
        var unused = started.orTimeout(START_TIMEOUT_SECONDS, TimeUnit.SECONDS).exceptionally(timeout -> {
            ClientThreads.CALLBACKS.execute(() -> {
                warnOfStuckExecutor();
                listener.run();
            });
            return null;
        });
        submit(executor, () -> {
            if (started.complete(null)) {
                isExecutorStuck.set(false);
                listener.run();
            }
        });
    }

    private void warnOfStuckExecutor() {
        if (isExecutorStuck.compareAndSet(false, true)) {
            LoggerFactory.getLogger("io.meshkit.client.BackgroundTask")
                    .warn(
                            "The callback executor has not started a callback within {} s, so the client runs it on a"
                                    + " thread"
                                    + " of its own. Next step: Give the executor more threads, and do not let it"
                                    + " discard tasks.",
                            START_TIMEOUT_SECONDS);
        }
    }

    /** Returns an executor that calls listeners one at a time, in order. */
    public Executor newSerialExecutor() {
        return inOrder(this::executeListener);
    }

    private static void submit(Executor executor, Runnable task) {
        try {
            GrowingPool.runBlocking(() -> executor.execute(task));
        } catch (RuntimeException | Error e) {
            // The application's executor is full or shut down, but its futures must still complete.
            ClientThreads.CALLBACKS.execute(task);
        }
    }

    /** Runs a step, and logs what it throws, so that the thread can go on with the next one. */
    public static void invoke(String description, Runnable step) {
        try {
            step.run();
        } catch (Throwable e) {
            LoggerFactory.getLogger(Callbacks.class)
                    .warn("Ignoring an exception from {}; the client keeps running", description, e);
        }
    }

    /** Returns an executor that runs tasks one at a time, in order, on the given one, and logs their exceptions. */
    public static Executor inOrder(Executor executor) {
        Executor serial = new SerialExecutor(executor);
        return task -> serial.execute(() -> invoke("a background step", task));
    }
}
