package io.meshkit.bench.run.loop;

import io.meshkit.bench.systems.BenchmarkWorkload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The parameters of {@code bench run}: which workloads to measure, under what load, and for how long.
 *
 * @param outstanding the concurrency levels (calls in flight) at which to measure, each at least 1
 * @param arrivals the fixed rates (calls per second) at which to measure, each at least 1
 * @param warmupRounds the number of initial rounds whose results are not counted
 * @param warmupTimeMax if positive, each system repeats such rounds until it has settled, for at most this time
 * @param rounds how many times everything is measured; the median is reported
 * @param watchers the number of watches in the {@link BenchmarkWorkload#WATCH} workload
 */
public record BenchmarkPlan(
        List<BenchmarkWorkload> workloads,
        List<Integer> outstanding,
        List<Integer> arrivals,
        Duration warmup,
        Duration duration,
        int warmupRounds,
        Duration warmupTimeMax,
        int rounds,
        int keys,
        int valueBytes,
        int watchers) {

    /**
     * One benchmark case: a workload and the load at which it is measured.
     *
     * @param outstanding the number of calls in flight, or 0 in an open loop
     * @param arrivalsPerSecond the rate at which calls start, or 0 in a closed loop
     */
    public record Cell(BenchmarkWorkload workload, int outstanding, int arrivalsPerSecond) {
        /** Creates the case of a closed loop. */
        public Cell(BenchmarkWorkload workload, int outstanding) {
            this(workload, outstanding, 0);
        }

        static Cell atRate(BenchmarkWorkload workload, int arrivalsPerSecond) {
            return new Cell(workload, 0, arrivalsPerSecond);
        }

        boolean isOpenLoop() {
            return arrivalsPerSecond > 0;
        }

        /** Returns the load for a table's column, such as {@code 8} or {@code 100/s}. */
        String load() {
            return isOpenLoop() ? arrivalsPerSecond + "/s" : Integer.toString(outstanding);
        }

        String loadHeading() {
            return load() + (isOpenLoop() ? " arriving" : " outstanding");
        }
    }

    /** Returns the cells in the order in which each round measures them, omitting workloads that restart nodes. */
    List<Cell> cells() {
        List<Cell> cells = new ArrayList<>();
        for (BenchmarkWorkload workload : workloads) {
            if (workload.kind().restartsNodes()) {
                continue;
            }
            for (int callsInFlight : outstanding) {
                cells.add(new Cell(workload, callsInFlight));
            }
            arrivals.forEach(rate -> cells.add(Cell.atRate(workload, rate)));
        }
        return cells;
    }

    /** Returns true if a workload reads or writes the benchmark's keys, as all do except {@link BenchmarkWorkload#FLEET}. */
    public boolean needsKeys() {
        return workloads.stream().anyMatch(workload -> workload != BenchmarkWorkload.FLEET);
    }

    /** Returns the workloads that time a single event per round, such as a failover. */
    public List<BenchmarkWorkload> recoveryWorkloads() {
        return workloads.stream()
                .filter(workload -> workload.kind() == BenchmarkWorkload.Kind.TIME)
                .toList();
    }
}
