package io.meshkit.bench.run.sidebyside;

import io.meshkit.bench.run.loop.BenchmarkTarget;
import io.meshkit.bench.run.loop.OperationStats;
import io.meshkit.bench.run.loop.SteadyLoop;
import io.meshkit.bench.run.loop.TrickleWindow;
import io.meshkit.bench.run.quorum.CpuMeter;
import io.meshkit.bench.systems.AsyncOperation;
import io.meshkit.bench.systems.BenchmarkWorkload;
import io.meshkit.bench.systems.Stamps;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * The trickle workload: single puts at a low, fixed rate, as in a quiet control plane. All systems are measured at the
 * same time, so that noise affects them equally, but their puts are staggered so that they do not compete.
 *
 * @param rates puts per second; the systems are restarted for each rate
 * @param windows the number of successive measurements at each rate
 * @param window the length of each measurement
 */
public record Trickle(List<Integer> rates, int windows, Duration window) {
    /** Measures one window on all targets concurrently. Windows are numbered from 1. */
    List<TrickleWindow> measure(List<BenchmarkTarget> targets, int rate, int windowNumber) throws InterruptedException {
        // Generates a unique value for each put.
        Stamps stamps = new Stamps();
        List<Callable<TrickleWindow>> loads = new ArrayList<>();
        for (BenchmarkTarget target : targets) {
            // Spreads the targets' start times evenly over the interval between two puts.
            Duration offset = Duration.ofSeconds(loads.size()).dividedBy((long) rate * targets.size());
            AsyncOperation put = Objects.requireNonNull(target.driver().operationFor(BenchmarkWorkload.PUT, stamps));
            loads.add(() -> {
                Thread.sleep(offset);
                CpuMeter meter = new CpuMeter(target.nodes());
                OperationStats stats = SteadyLoop.run(put, rate, window);
                return new TrickleWindow(
                        target.name(),
                        rate,
                        window.multipliedBy(windowNumber),
                        stats,
                        meter.read().allNodesNanos());
            });
        }
        try (ExecutorService threads = Executors.newFixedThreadPool(targets.size())) {
            List<TrickleWindow> results = new ArrayList<>();
            for (Future<TrickleWindow> load : threads.invokeAll(loads)) {
                results.add(load.get());
            }
            return results;
        } catch (ExecutionException e) {
            throw new IllegalStateException("the trickle workload failed", e.getCause());
        }
    }
}
