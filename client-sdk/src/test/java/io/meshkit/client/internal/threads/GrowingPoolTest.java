package io.meshkit.client.internal.threads;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.testing.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class GrowingPoolTest {
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final AtomicInteger started = new AtomicInteger();
    private final GrowingPool pool =
            new GrowingPool(task -> Thread.ofPlatform().daemon().start(task));

    @AfterEach
    void release() {
        released.complete(null);
    }

    private void block(int tasks) {
        for (int i = 0; i < tasks; i++) {
            pool.execute(() -> GrowingPool.runBlocking(() -> {
                started.incrementAndGet();
                released.join();
            }));
        }
        Await.until("every task has started", () -> started.get() == tasks);
    }

    @Test
    void shortTasks_shareFourThreads() {
        List<Runnable> workers = new ArrayList<>();
        GrowingPool waiting = new GrowingPool(workers::add);
        for (int i = 0; i < 10_000; i++) {
            waiting.execute(started::incrementAndGet);
        }
        assertThat(workers).hasSize(4);

        workers.forEach(Runnable::run);

        assertThat(started).hasValue(10_000);
    }

    @Test
    void blockedTasks_delayNoOther_whileTheFreeThreadsComeAndGo() {
        block(200);

        for (int i = 0; i < 500; i++) {
            assertThat(CompletableFuture.runAsync(() -> {}, pool)).succeedsWithin(Duration.ofMinutes(1));
        }
    }

    @Test
    void interrupt_doesNotReachTheNextTask() {
        List<Runnable> workers = new ArrayList<>();
        GrowingPool waiting = new GrowingPool(workers::add);
        waiting.execute(() -> Thread.currentThread().interrupt());
        CompletableFuture<Boolean> isInterrupted = CompletableFuture.supplyAsync(Thread::interrupted, waiting);

        workers.getFirst().run();

        assertThat(isInterrupted).isCompletedWithValue(false);
    }

    @Test
    void parallelStreamOfATask_doesNotRunOnThePool() {
        assertThat(CompletableFuture.supplyAsync(ForkJoinTask::inForkJoinPool, ClientThreads.WATCHES))
                .succeedsWithin(Duration.ofMinutes(1))
                .isEqualTo(false);
    }
}
