package io.meshkit.client.internal.threads;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The future that the SDK's asynchronous methods return. Its dependent stages always run on the executor for
 * application code, never on the I/O thread that completes it. A thread that blocks on it is woken directly, and
 * cancelling it cancels the call.
 */
public final class UserFuture<T> extends CompletableFuture<T> {
    private final CompletableFuture<?> call;
    private final Executor executor;

    /** Counts the threads that wait for this future, and the stages that run on the executor anyway. */
    private final AtomicInteger harmlessDependents = new AtomicInteger();

    private UserFuture(CompletableFuture<?> call, Executor executor) {
        this.call = call;
        this.executor = executor;
    }

    /** Wraps the call's future, and converts its result with the given function. */
    public static <R, T> UserFuture<T> of(CompletableFuture<R> call, Function<R, T> mapper, Executor executor) {
        return of(call, mapper, _ -> {}, executor);
    }

    /**
     * Wraps the call's future, and converts its result with the mapper. If the returned future is cancelled before the
     * result arrives, {@code onAbandonedResult} receives the result instead.
     */
    public static <R, T> UserFuture<T> of(
            CompletableFuture<R> call, Function<R, T> mapper, Consumer<T> onAbandonedResult, Executor executor) {
        UserFuture<T> future = new UserFuture<>(call, executor);
        var unused = call.whenComplete((result, failure) -> {
            if (failure != null) {
                future.finish(() -> future.completeExceptionally(failure));
                return;
            }
            try {
                T mapped = mapper.apply(result);
                future.finish(() -> {
                    if (!future.complete(mapped)) {
                        executor.execute(() -> onAbandonedResult.accept(mapped));
                    }
                });
            } catch (RuntimeException e) {
                future.finish(() -> future.completeExceptionally(e));
            }
        });
        return future;
    }

    /**
     * Completes this future. Another future that depends on it, such as one from {@code allOf}, runs its own stages on
     * the completing thread. In that case this must not be an I/O thread. It must not be a thread of the application's
     * executor either, because all of those may be waiting for the other future.
     */
    private void finish(Runnable completion) {
        if (getNumberOfDependents() > harmlessDependents.get()) {
            (executor.equals(ClientThreads.BACKGROUND) ? executor : ClientThreads.CALLBACKS).execute(completion);
        } else {
            completion.run();
        }
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        harmlessDependents.incrementAndGet();
        try {
            return super.get();
        } finally {
            harmlessDependents.decrementAndGet();
        }
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        harmlessDependents.incrementAndGet();
        try {
            return super.get(timeout, unit);
        } finally {
            harmlessDependents.decrementAndGet();
        }
    }

    @Override
    public T join() {
        harmlessDependents.incrementAndGet();
        try {
            return super.join();
        } finally {
            harmlessDependents.decrementAndGet();
        }
    }

    /**
     * Returns a plain future for dependent stages. They are completed on the application's executor, so their own
     * dependents need no such protection from the I/O thread.
     */
    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new CompletableFuture<>();
    }

    /** Returns an executor that runs a stage with the class loader of the thread that is adding it. */
    @Override
    public Executor defaultExecutor() {
        harmlessDependents.incrementAndGet();
        ApplicationCode origin = ApplicationCode.ofCurrentThread();
        // A stage throws nothing: its exception fails its future.
        return stage -> executor.execute(() -> origin.run(stage::run));
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        boolean cancelled = super.cancel(mayInterruptIfRunning);
        call.cancel(mayInterruptIfRunning);
        return cancelled;
    }

    @Override
    public <U> CompletableFuture<U> thenApply(Function<? super T, ? extends U> action) {
        return thenApplyAsync(action, defaultExecutor());
    }

    @Override
    public CompletableFuture<Void> thenAccept(Consumer<? super T> action) {
        return thenAcceptAsync(action, defaultExecutor());
    }

    @Override
    public CompletableFuture<Void> thenRun(Runnable action) {
        return thenRunAsync(action, defaultExecutor());
    }

    @Override
    public <U, V> CompletableFuture<V> thenCombine(
            CompletionStage<? extends U> other, BiFunction<? super T, ? super U, ? extends V> action) {
        return thenCombineAsync(other, action, defaultExecutor());
    }

    @Override
    public <U> CompletableFuture<Void> thenAcceptBoth(
            CompletionStage<? extends U> other, BiConsumer<? super T, ? super U> action) {
        return thenAcceptBothAsync(other, action, defaultExecutor());
    }

    @Override
    public CompletableFuture<Void> runAfterBoth(CompletionStage<?> other, Runnable action) {
        return runAfterBothAsync(other, action, defaultExecutor());
    }

    @Override
    public <U> CompletableFuture<U> applyToEither(CompletionStage<? extends T> other, Function<? super T, U> action) {
        return applyToEitherAsync(other, action, defaultExecutor());
    }

    @Override
    public CompletableFuture<Void> acceptEither(CompletionStage<? extends T> other, Consumer<? super T> action) {
        return acceptEitherAsync(other, action, defaultExecutor());
    }

    @Override
    public CompletableFuture<Void> runAfterEither(CompletionStage<?> other, Runnable action) {
        return runAfterEitherAsync(other, action, defaultExecutor());
    }

    @Override
    public <U> CompletableFuture<U> thenCompose(Function<? super T, ? extends CompletionStage<U>> action) {
        return thenComposeAsync(action, defaultExecutor());
    }

    @Override
    public CompletableFuture<T> whenComplete(BiConsumer<? super T, ? super Throwable> action) {
        return whenCompleteAsync(action, defaultExecutor());
    }

    @Override
    public <U> CompletableFuture<U> handle(BiFunction<? super T, Throwable, ? extends U> action) {
        return handleAsync(action, defaultExecutor());
    }

    @Override
    public CompletableFuture<T> exceptionally(Function<Throwable, ? extends T> action) {
        return exceptionallyAsync(action, defaultExecutor());
    }

    @Override
    public CompletableFuture<T> exceptionallyCompose(Function<Throwable, ? extends CompletionStage<T>> action) {
        return exceptionallyComposeAsync(action, defaultExecutor());
    }
}
