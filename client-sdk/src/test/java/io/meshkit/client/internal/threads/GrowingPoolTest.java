package io.meshkit.client.internal.threads;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class GrowingPoolTest {
    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final AtomicInteger started = new AtomicInteger();

    private GrowingPool pool(Duration idleTime) {
        return new GrowingPool(
                task -> {
                    Thread thread = Thread.ofPlatform().daemon().unstarted(task);
                    threads.add(thread);
                    return thread;
                },
                idleTime);
    }

    @AfterEach
    void release() {
        released.complete(null);
    }

    private void block(GrowingPool pool, int tasks) {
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
        GrowingPool pool = pool(Duration.ofMinutes(5));
        for (int i = 0; i < 10_000; i++) {
            pool.execute(started::incrementAndGet);
        }

        Await.until(() -> started.get() == 10_000);
        assertThat(threads).hasSize(4);
    }

    @Test
    void blockedTasks_delayNoOther_whileTheFreeThreadsComeAndGo() {
        GrowingPool pool = pool(Duration.ofNanos(1));
        block(pool, 200);

        for (int i = 0; i < 500; i++) {
            assertThat(CompletableFuture.runAsync(() -> {}, pool)).succeedsWithin(Duration.ofMinutes(1));
        }
    }

    @Test
    void addedThreads_exit_withoutWaitingForTheIdleTime() {
        block(pool(Duration.ofHours(1)), 200);

        release();

        Await.until(() -> threads.stream().filter(Thread::isAlive).count() < 8);
    }

    @Test
    void parallelStreamOfATask_doesNotRunOnThePool() {
        assertThat(CompletableFuture.supplyAsync(ForkJoinTask::inForkJoinPool, pool(Duration.ofSeconds(1))))
                .succeedsWithin(Duration.ofMinutes(1))
                .isEqualTo(false);
    }
}
