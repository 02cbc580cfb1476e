package io.meshkit.raft.health;

import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Measures how long no virtual thread could run, because all their carrier threads are in native code.
 *
 * <p>A client's read of the store keeps its carrier while it waits for the disk. A few reads of one bad block thus stop
 * all calls, although the log and the probe may still work. Not thread-safe.
 */
final class BlockedCarriers {
    private static final int TICKS_PER_TASK = 10;
    private static final int PARALLELISM = Integer.getInteger(
            "jdk.virtualThreadScheduler.parallelism", Runtime.getRuntime().availableProcessors());

    private CompletableFuture<Void> task = CompletableFuture.completedFuture(null);
    private long ticks;
    private long samples;

    /** As {@link BlockedThread#sample}. */
    long sample() {
        if (task.isDone()) {
            samples = 0;
            if (ticks++ % TICKS_PER_TASK == 0) {
                task = CompletableFuture.runAsync(() -> {}, Thread::startVirtualThread);
            }
        } else {
            // Carriers that compute mean overload, not a stall.
            samples = areAllInNativeCode() ? samples + 1 : 0;
        }
        return samples * HandoverPolicy.TICK_MS;
    }

    private static boolean areAllInNativeCode() {
        return carriers().filter(BlockedThread::isInNativeCode).count() >= PARALLELISM;
    }

    private static Stream<Thread> carriers() {
        ThreadGroup root = Thread.currentThread().getThreadGroup();
        while (root.getParent() != null) {
            root = root.getParent();
        }
        Thread[] all = new Thread[2 * root.activeCount()];
        return Arrays.stream(all, 0, root.enumerate(all)).filter(thread -> {
            ThreadGroup group = thread.getThreadGroup();
            return group != null && group.getName().equals("CarrierThreads");
        });
    }
}
