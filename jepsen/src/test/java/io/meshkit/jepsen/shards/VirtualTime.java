package io.meshkit.jepsen.shards;

import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A clock and its timers. Code that blocks runs on a thread of its own, but only while everything else waits for it, so
 * the seed alone decides the order of events.
 */
final class VirtualTime implements AutoCloseable {
    private record Timer(long atNanos, long order, Runnable task) {}

    final Random random;
    private final PriorityQueue<Timer> timers =
            new PriorityQueue<>(Comparator.comparingLong(Timer::atNanos).thenComparingLong(Timer::order));
    private final Set<Coroutine> coroutines = new LinkedHashSet<>();
    private Coroutine current;
    private long nanos;
    private long timerCount;
    private boolean closed;

    VirtualTime(long seed) {
        random = new Random(seed);
    }

    long nanos() {
        return nanos;
    }

    long ms() {
        return nanos / 1_000_000;
    }

    void afterNanos(long delayNanos, Runnable task) {
        timers.add(new Timer(nanos + Math.max(0, delayNanos), timerCount++, task));
    }

    void afterMs(long delayMs, Runnable task) {
        afterNanos(TimeUnit.MILLISECONDS.toNanos(delayMs), task);
    }

    void pass(Duration duration) {
        long endNanos = nanos + duration.toNanos();
        while (!timers.isEmpty() && timers.peek().atNanos() <= endNanos) {
            Timer timer = timers.poll();
            nanos = timer.atNanos();
            timer.task().run();
        }
        nanos = endNanos;
    }

    /** Runs the task until it ends or {@linkplain #block blocks}. */
    void runBlocking(Runnable task) {
        Coroutine coroutine = new Coroutine();
        coroutines.add(coroutine);
        Thread.startVirtualThread(() -> {
            coroutine.resumed.acquireUninterruptibly();
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                coroutine.failure = e;
            }
            coroutines.remove(coroutine);
            coroutine.yielded.release();
        });
        coroutine.resume();
    }

    /** Blocks the task of {@link #runBlocking} until somebody runs the action that the consumer receives. */
    void block(Consumer<Runnable> wakeUp) throws InterruptedException {
        if (!closed) {
            Coroutine coroutine = current;
            wakeUp.accept(coroutine::resume);
            coroutine.yielded.release();
            coroutine.resumed.acquireUninterruptibly();
        }
        if (closed) {
            throw new InterruptedException("the simulation has ended");
        }
    }

    @Override
    public void close() {
        closed = true;
        List.copyOf(coroutines).forEach(Coroutine::resume);
    }

    private final class Coroutine {
        final Semaphore resumed = new Semaphore(0);
        final Semaphore yielded = new Semaphore(0);
        Throwable failure;

        void resume() {
            Coroutine caller = current;
            current = this;
            resumed.release();
            yielded.acquireUninterruptibly();
            current = caller;
            if (failure != null) {
                throw new AssertionError(failure);
            }
        }
    }
}
