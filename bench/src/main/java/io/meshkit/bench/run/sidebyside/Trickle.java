package io.meshkit.bench.run.sidebyside;

import io.meshkit.bench.run.loop.Line;
import io.meshkit.bench.run.loop.SteadyLoop;
import io.meshkit.bench.run.loop.Tally;
import io.meshkit.bench.run.loop.TrickleWindow;
import io.meshkit.bench.run.quorum.CpuMeter;
import io.meshkit.bench.systems.AsyncOperation;
import io.meshkit.bench.systems.Stamps;
import io.meshkit.bench.systems.Work;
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
 * Writes as a quiet control plane makes them. All systems get theirs in the same minutes, each at another moment of the
 * interval between two puts: a disturbance of the machine meets all alike, and the puts do not meet.
 *
 * @param rates   puts per second; the systems are started anew for each
 * @param windows how many follow each other at one rate
 */
public record Trickle(List<Integer> rates, int windows, Duration window) {
    /** @param number of the window, from 1 */
    List<TrickleWindow> measure(List<Line> lines, int rate, int number) throws InterruptedException {
        Stamps stamps = new Stamps();
        List<Callable<TrickleWindow>> loads = new ArrayList<>();
        for (Line line : lines) {
            Duration offset = Duration.ofSeconds(loads.size()).dividedBy((long) rate * lines.size());
            AsyncOperation put = Objects.requireNonNull(line.driver().of(Work.PUT, stamps));
            loads.add(() -> {
                Thread.sleep(offset);
                CpuMeter meter = new CpuMeter(line.nodes());
                Tally tally = SteadyLoop.run(put, rate, window);
                return new TrickleWindow(
                        line.name(),
                        rate,
                        window.multipliedBy(number),
                        tally,
                        meter.spent().allNodesNanos());
            });
        }
        try (ExecutorService threads = Executors.newFixedThreadPool(lines.size())) {
            List<TrickleWindow> measured = new ArrayList<>();
            for (Future<TrickleWindow> load : threads.invokeAll(loads)) {
                measured.add(load.get());
            }
            return measured;
        } catch (ExecutionException e) {
            throw new IllegalStateException("a trickle of puts has failed", e.getCause());
        }
    }
}
