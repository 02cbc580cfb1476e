package io.meshkit.jepsen.shards;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/**
 * Replaces workers with another version, as Kubernetes does. Without fixed ids, a quarter of them is replaced at a time,
 * and the new processes start first. With fixed ids, one process at a time stops before its successor starts. The next
 * step waits until the new processes have run for a while, so a crash stalls the rollout.
 */
final class Rollout {
    private static final long START_MS = 1_000;
    private static final long READY_MS = 10_000;

    private final ShardWorld world;
    private final Consumer<SimWorker> version;
    private final Deque<SimWorker> remaining;
    private final int batchSize;
    private final List<SimWorker> started = new ArrayList<>();
    private boolean isCancelled;
    boolean isDone;

    private Rollout(ShardWorld world, List<SimWorker> workers, Consumer<SimWorker> version) {
        this.world = world;
        this.version = version;
        this.remaining = new ArrayDeque<>(workers);
        this.batchSize = world.keepsIds ? 1 : Math.ceilDiv(world.liveWorkers().size(), 4);
        step();
    }

    static Rollout start(ShardWorld world, Consumer<SimWorker> version) {
        return new Rollout(world, world.liveWorkers(), version);
    }

    /** Stops this rollout, and replaces the workers that it has started. */
    Rollout rollBack(Consumer<SimWorker> formerVersion) {
        cancel();
        return new Rollout(world, started, formerVersion);
    }

    /** Lets the current step end, and takes no further one. */
    void cancel() {
        isCancelled = true;
    }

    private void step() {
        isDone = remaining.isEmpty();
        if (isDone || isCancelled) {
            return;
        }
        List<SimWorker> old = new ArrayList<>();
        while (old.size() < Math.max(1, batchSize) && !remaining.isEmpty()) {
            old.add(remaining.remove());
        }
        if (world.keepsIds) {
            stop(
                    old,
                    () -> world.time.afterMs(START_MS, () -> {
                        startSuccessors(old);
                        awaitReady();
                    }));
        } else {
            startSuccessors(old);
            world.time.afterMs(START_MS, () -> stop(old, () -> {}));
            awaitReady();
        }
    }

    private void startSuccessors(List<SimWorker> old) {
        for (SimWorker worker : old) {
            started.add(worker.successor(world.keepsIds ? worker.id : world.newId(worker))
                    .with(isCancelled ? _ -> {} : version)
                    .start());
        }
    }

    private void stop(List<SimWorker> old, Runnable then) {
        old.stream().map(SimWorker::latest).filter(worker -> !worker.isStopping).forEach(SimWorker::stop);
        if (old.stream().anyMatch(worker -> worker.latest().process.isAlive())) {
            world.time.afterMs(100, () -> stop(old, then));
        } else {
            then.run();
        }
    }

    private void awaitReady() {
        world.time.afterMs(READY_MS, () -> {
            if (started.stream().allMatch(worker -> worker.process.isAlive())) {
                step();
            }
        });
    }
}
