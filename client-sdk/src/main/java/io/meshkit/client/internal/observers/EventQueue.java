package io.meshkit.client.internal.observers;

import io.meshkit.client.internal.threads.Blocking;
import io.meshkit.client.internal.threads.Callbacks;
import io.meshkit.client.internal.threads.ClientThreads;
import io.meshkit.client.internal.threads.Scheduler;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs the events for one client's observers in order, on one thread at a time. A call can wait for an event, but only
 * for a limited time. Once a long wait has timed out, nothing waits until the observers have caught up. Thread-safe.
 */
final class EventQueue {
    /** The wait of an application's call. It allows for the class loading of an observer's first event. */
    static final Duration LONG_WAIT = Duration.ofSeconds(2);

    /** The wait of a background call, which is short compared with the smallest TTL. */
    static final Duration SHORT_WAIT = Duration.ofMillis(50);

    /** Further events are dropped, so that an observer that never returns does not exhaust the heap. */
    private static final int EVENTS_MAX = 50_000;

    private final Scheduler scheduler;
    private final Executor executor = Callbacks.inOrder(ClientThreads.BACKGROUND);
    private final AtomicInteger size = new AtomicInteger();
    private final Set<CompletableFuture<Boolean>> waits = ConcurrentHashMap.newKeySet();
    private volatile boolean stalled;
    private volatile boolean closed;

    EventQueue(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    boolean isEmpty() {
        return size.get() == 0;
    }

    void add(Runnable event) {
        add(event, () -> {});
    }

    private void add(Runnable event, Runnable afterwards) {
        if (size.get() >= EVENTS_MAX) {
            return;
        }
        size.incrementAndGet();
        executor.execute(() -> {
            Callbacks.invoke("an observer", event);
            if (size.decrementAndGet() == 0) {
                stalled = false;
            }
            afterwards.run();
        });
    }

    /** Adds an event. The future completes with true when it has run, or with false when the wait is over. */
    CompletableFuture<Boolean> addAndWait(Runnable event, Duration limit) {
        CompletableFuture<Boolean> wait = new CompletableFuture<>();
        waits.add(wait);
        boolean mayWait = !(stalled && !isEmpty()) && !closed;
        add(event, () -> end(wait, true));
        if (!mayWait || !scheduler.schedule(() -> timeOut(wait, limit), limit.toNanos())) {
            end(wait, false);
        }
        return wait;
    }

    private void timeOut(CompletableFuture<Boolean> wait, Duration limit) {
        if (!wait.isDone() && limit.equals(LONG_WAIT)) {
            stalled = true;
        }
        end(wait, false);
    }

    private void end(CompletableFuture<Boolean> wait, boolean hasRun) {
        waits.remove(wait);
        wait.complete(hasRun);
    }

    /** Gives the queued events a limited time to run, and then ends all waits, because the timer has stopped. */
    void close(Duration timeout) {
        closed = true;
        if (!isEmpty() && !stalled) {
            CompletableFuture<Boolean> drained = new CompletableFuture<>();
            add(() -> drained.complete(true));
            Blocking.awaitUninterruptibly(drained, timeout);
        }
        waits.forEach(wait -> end(wait, false));
    }
}
