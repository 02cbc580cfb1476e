package io.meshkit.client.internal.config;

import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs an application's health check repeatedly, for as long as a release is running. Any thread may close it. */
public final class HealthWatch implements AutoCloseable {
    /** Shorter than the interval of reports, so that each has a new result. */
    private static final long INTERVAL_MS = 3_000;

    private static final long TIMEOUT_MS = 10_000;

    private final Callable<Boolean> check;
    private final Consumer<Boolean> onResult;
    private final CountDownLatch closed = new CountDownLatch(1);

    /** A check that hangs is not started again until it has returned. */
    private @Nullable FutureTask<Boolean> unfinished;

    public HealthWatch(Callable<Boolean> check, Consumer<Boolean> onResult) {
        this.check = check;
        this.onResult = onResult;
    }

    /** Waits for the first result, and continues in the background. */
    public void start() {
        try {
            checkOnce();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        Thread.ofVirtual().name("meshkit-config-health").start(this::run);
    }

    private void run() {
        try {
            while (!closed.await(INTERVAL_MS, TimeUnit.MILLISECONDS)) {
                checkOnce();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        Optional.ofNullable(unfinished).ifPresent(task -> task.cancel(true));
    }

    private void checkOnce() throws InterruptedException {
        FutureTask<Boolean> task = unfinished;
        if (task == null) {
            task = new FutureTask<>(check);
            Thread.ofVirtual().name("meshkit-config-health-check").start(task);
        }
        unfinished = task;
        boolean isHealthy;
        try {
            isHealthy = Boolean.TRUE.equals(task.get(TIMEOUT_MS, TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException e) {
            isHealthy = false;
        }
        unfinished = task.isDone() ? null : task;
        onResult.accept(isHealthy);
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
