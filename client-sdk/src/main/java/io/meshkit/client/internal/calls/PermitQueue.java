package io.meshkit.client.internal.calls;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Those who wait because every node that they may ask is away: first come, first served. A node that may be tried
 * takes one of them, a node that is back takes all. Thread-safe.
 */
public final class PermitQueue {
    /**
     * One who waits.
     *
     * @param only the one node that will do; null: any of the region
     * @param go   called at most once, on a thread where it must not block
     */
    public record Waiter(NodeRouter region, @Nullable NodeChannel only, Runnable go) {}

    private final Deque<Waiter> waiting = new ArrayDeque<>();

    /**
     * Waits, unless a node has become available meanwhile.
     *
     * @param available asked once the waiter stands in the queue, so that no permit is missed
     * @return the waiter; null if it need not wait
     */
    public @Nullable Waiter await(
            NodeRouter region, @Nullable NodeChannel only, Runnable go, BooleanSupplier available) {
        Waiter waiter = new Waiter(region, only, go);
        synchronized (this) {
            waiting.add(waiter);
        }
        return available.getAsBoolean() && remove(waiter) ? null : waiter;
    }

    /** Waits no longer. @return false if it has been released already */
    public synchronized boolean remove(Waiter waiter) {
        return waiting.removeIf(other -> other == waiter);
    }

    /** Releases the waiting calls that the node may serve, until it takes no more. */
    void serve(NodeChannel node) {
        while (node.isOpen()) {
            Waiter next = next(node);
            if (next == null) {
                return;
            }
            next.go().run();
        }
    }

    private synchronized @Nullable Waiter next(NodeChannel node) {
        Iterator<Waiter> each = waiting.iterator();
        while (each.hasNext()) {
            Waiter waiter = each.next();
            if (waiter.only() == null ? waiter.region().nodes().contains(node) : waiter.only() == node) {
                each.remove();
                return waiter;
            }
        }
        return null;
    }

    /** Lets all go, whatever they will find: the client closes, or has moved to another region. */
    public void drain() {
        List<Waiter> all;
        synchronized (this) {
            all = List.copyOf(waiting);
            waiting.clear();
        }
        all.forEach(waiter -> waiter.go().run());
    }

    synchronized int size() {
        return waiting.size();
    }
}
