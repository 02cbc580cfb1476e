package io.meshkit.client;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Lets any number of a client's threads wait for one lock. The registry's queue is short and shared with other
 * processes, so only the first few wait there, and the others wait here, in the order of their arrival. Thread-safe.
 */
final class LockQueues {
    private static final int IN_REGISTRY_MAX = 8;

    /** Guarded by this. A name is forgotten with its last contender. */
    private final Map<String, Queue> byName = new HashMap<>();

    private static final class Queue {
        final Semaphore places = new Semaphore(IN_REGISTRY_MAX, true);
        int contenders;
    }

    /** One contender's wait, which it closes when it has the lock or gives up. Not thread-safe. */
    final class Wait implements AutoCloseable {
        private final String name;
        private final Queue queue;
        private boolean hasPlace;

        private Wait(String name, Queue queue) {
            this.name = name;
            this.queue = queue;
        }

        /** Returns true once the contender may join the registry's queue, or false after the timeout. */
        boolean awaitPlace(long timeoutNanos) throws InterruptedException {
            hasPlace = queue.places.tryAcquire(timeoutNanos, TimeUnit.NANOSECONDS);
            return hasPlace;
        }

        @Override
        public void close() {
            if (hasPlace) {
                queue.places.release();
            }
            synchronized (LockQueues.this) {
                if (--queue.contenders == 0) {
                    byName.remove(name);
                }
            }
        }
    }

    synchronized Wait join(String name) {
        Queue queue = byName.computeIfAbsent(name, _ -> new Queue());
        queue.contenders++;
        return new Wait(name, queue);
    }
}
