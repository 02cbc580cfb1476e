package io.meshkit.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;

/**
 * A registry and the processes that work on its shards, by one clock that a test moves. Everything happens on the test's thread,
 * in an order that the seed decides.
 */
final class OwnershipWorld {
    private record Due(long atNanos, long order, Runnable task) {}

    final Random random;
    final ShardRegistry registry = new ShardRegistry(this);
    final List<WorkerProcess> processes = new ArrayList<>();
    private final PriorityQueue<Due> due =
            new PriorityQueue<>(Comparator.comparingLong(Due::atNanos).thenComparingLong(Due::order));
    private long nowNanos = 1_000;
    private long orders;

    OwnershipWorld(long seed) {
        random = new Random(seed);
    }

    long nanoTime() {
        return nowNanos;
    }

    WorkerProcess process(String nodeId) {
        WorkerProcess process = new WorkerProcess(this, nodeId);
        processes.add(process);
        return process;
    }

    void later(long delayNanos, Runnable task) {
        due.add(new Due(nowNanos + Math.max(0, delayNanos), orders++, task));
    }

    /** Moves on, and does what is due on the way. */
    void pass(Duration time) {
        long end = nowNanos + time.toNanos();
        while (!due.isEmpty() && due.peek().atNanos() <= end) {
            Due next = due.poll();
            nowNanos = Math.max(nowNanos, next.atNanos());
            next.task().run();
            registry.expireLeases();
            requireOneOwner();
        }
        nowNanos = end;
        registry.expireLeases();
        requireOneOwner();
    }

    /** Nobody works on a shard beside another, whatever the registry or anybody else believes. */
    private void requireOneOwner() {
        Map<String, OwnedShard> owners = new HashMap<>();
        for (WorkerProcess process : processes) {
            for (OwnedShard given : process.given) {
                OwnedShard other = given.isOwned() ? owners.put(given.id(), given) : null;
                if (other != null) {
                    throw new AssertionError("two own a shard at the same time: " + List.of(other, given));
                }
            }
        }
    }
}
