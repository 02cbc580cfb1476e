package io.meshkit.server.security.admission;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BatchingExecutorTest {
    private static final int RARE = ArrivalRate.THRESHOLD - 1;

    private final Queue<Runnable> timers = new ConcurrentLinkedQueue<>();
    private final AtomicLong nowNanos = new AtomicLong();
    private final AtomicInteger ran = new AtomicInteger();
    private final BatchingExecutor bursts = new BatchingExecutor(Runnable::run, timers::add, nowNanos::get);

    private void execute(int tasks) {
        for (int i = 0; i < tasks; i++) {
            bursts.execute(ran::incrementAndGet);
        }
    }

    private void endWindow() {
        nowNanos.addAndGet(ArrivalRate.WINDOW_NANOS);
        for (Runnable timer = timers.poll(); timer != null; timer = timers.poll()) {
            timer.run();
        }
    }

    @Test
    void rareTasks_startImmediately() {
        for (int window = 1; window <= 3; window++) {
            execute(RARE);
            assertThat(ran).hasValue(window * RARE);
            endWindow();
        }
    }

    @Test
    void frequentTasks_startTogether_untilTheyAreRareAgain() {
        execute(RARE + 10);
        assertThat(ran).hasValue(RARE);
        assertThat(timers).hasSize(1);
        endWindow();
        assertThat(ran.getAndSet(0)).isEqualTo(RARE + 10);

        execute(1);
        assertThat(ran).hasValue(0);
        endWindow();
        assertThat(ran).hasValue(1);

        execute(1);
        assertThat(ran).hasValue(2);
    }

    @Test
    void fullBurst_doesNotWaitForTheEndOfTheWindow() {
        execute(RARE + BatchingExecutor.TASKS_MAX + 1);

        assertThat(ran).hasValue(RARE + BatchingExecutor.TASKS_MAX);
    }

    @Test
    void everyTaskRunsOnce_whenManyThreadsAddThem() throws Exception {
        int count = 20_000;
        AtomicIntegerArray runs = new AtomicIntegerArray(count);
        CountDownLatch all = new CountDownLatch(count);
        BatchingExecutor timed = new BatchingExecutor(Runnable::run);

        IntStream.range(0, count)
                .parallel()
                .forEach(i -> timed.execute(() -> {
                    runs.incrementAndGet(i);
                    all.countDown();
                }));

        assertThat(all.await(60, TimeUnit.SECONDS)).isTrue();
        assertThat(IntStream.range(0, count).map(runs::get)).containsOnly(1);
    }
}
