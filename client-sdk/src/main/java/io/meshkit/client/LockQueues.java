package io.meshkit.client;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Lets any number of a client's threads wait for one lock. The registry's queue is short and shared with other
 * processes, so only the first few wait there, and the others wait here, in the order of their arrival. Thread-safe.
 */
final class LockQueues {
    private static final int IN_REGISTRY_MAX = 8;

    /** The contenders for each name, in order. Guarded by this. A name is forgotten with its last contender. */
    private final Map<String, Set<Wait>> byName = new HashMap<>();

    /** One contender's wait, which it closes when it has the lock or gives up. */
    final class Wait implements AutoCloseable {
        private final String name;
        private final Set<Wait> queue;
        private final CountDownLatch woken = new CountDownLatch(1);

        private Wait(String name, Set<Wait> queue) {
            this.name = name;
            this.queue = queue;
        }

        /** Returns true once the contender may join the registry's queue or is woken, or false after the timeout. */
        boolean awaitPlace(long timeoutNanos) throws InterruptedException {
            return woken.await(timeoutNanos, TimeUnit.NANOSECONDS);
        }

        void wake() {
            woken.countDown();
        }

        @Override
        public void close() {
            synchronized (LockQueues.this) {
                queue.remove(this);
                wakeFirst(queue);
                if (queue.isEmpty()) {
                    byName.remove(name);
                }
            }
        }
    }

    synchronized Wait join(String name) {
        Set<Wait> queue = byName.computeIfAbsent(name, _ -> new LinkedHashSet<>());
        Wait wait = new Wait(name, queue);
        queue.add(wait);
        wakeFirst(queue);
        return wait;
    }

    private static void wakeFirst(Set<Wait> queue) {
        queue.stream().limit(IN_REGISTRY_MAX).forEach(Wait::wake);
    }
}
