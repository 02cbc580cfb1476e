package io.meshkit.server.security.admission;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.server.security.admission.WaitingTasks.Priority;
import io.meshkit.testing.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TaskPacerTest {
    /** Stands for the queue of the JDK's scheduler. */
    private final BlockingQueue<Runnable> scheduler = new LinkedBlockingQueue<>();

    private final AtomicLong nowNanos = new AtomicLong();
    private final List<String> ran = new ArrayList<>();

    private void execute(TaskPacer pacer, Priority priority, String name) {
        pacer.execute(priority, () -> ran.add(name));
    }

    @Test
    void whileTheSchedulerKeepsUp_tasksStartAtOnce() {
        try (TaskPacer pacer = new TaskPacer(scheduler::add, nowNanos::get)) {
            for (String name : List.of("a", "b", "c")) {
                execute(pacer, Priority.LOW, name);
                scheduler.remove().run();
                nowNanos.addAndGet(2 * TaskPacer.BUSY_MAX_NANOS);
            }

            assertThat(ran).containsExactly("a", "b", "c");
        }
    }

    @Test
    void afterALongBacklog_tasksStartInBatches_andKeepAlivesOvertakeTheOthers() throws Exception {
        try (TaskPacer pacer = new TaskPacer(scheduler::add, nowNanos::get)) {
            execute(pacer, Priority.LOW, "first");
            nowNanos.addAndGet(2 * TaskPacer.BUSY_MAX_NANOS);
            for (int i = 0; i < 100; i++) {
                execute(pacer, Priority.LOW, "list");
            }
            execute(pacer, Priority.HIGH, "keep-alive");
            assertThat(scheduler).hasSize(1);

            pacer.start();

            // The first task, one batch, and the task that marks its end.
            Await.until(() -> scheduler.size() >= 2 + TaskPacer.BATCH_MIN);
            assertThat(pacer.waiting()).isEqualTo(101 - TaskPacer.BATCH_MIN);
            while (ran.size() < 102) {
                scheduler.poll(60, SECONDS).run();
            }
            assertThat(ran).startsWith("first", "keep-alive", "list");
        }
    }

    @Test
    void everyTaskRunsOnce_althoughAllOfThemBlock() throws Exception {
        int count = 4_000;
        AtomicIntegerArray runs = new AtomicIntegerArray(count);
        CountDownLatch all = new CountDownLatch(count);
        // A clock that jumps makes the pacer switch often between its two ways of starting tasks.
        try (TaskPacer pacer = new TaskPacer(Thread::startVirtualThread, () -> nowNanos.addAndGet(1_000_000))) {
            pacer.start();
            IntStream.range(0, count)
                    .parallel()
                    .forEach(i -> pacer.execute(Priority.values()[i % 3], () -> {
                        runs.incrementAndGet(i);
                        all.countDown();
                        try {
                            all.await();
                        } catch (InterruptedException e) {
                            Thread.currentThread().interrupt();
                        }
                    }));

            assertThat(all.await(60, SECONDS)).isTrue();
        }
        assertThat(IntStream.range(0, count).map(runs::get)).containsOnly(1);
    }
}
