package io.meshkit.bench.run.growth;

import io.meshkit.api.RegistryException;
import io.meshkit.bench.run.loop.BenchmarkPlan;
import io.meshkit.bench.run.loop.BenchmarkTarget;
import io.meshkit.bench.run.loop.KeyLoader;
import io.meshkit.bench.run.loop.OperationStats;
import io.meshkit.bench.run.loop.Runner;
import io.meshkit.bench.run.loop.Sample;
import io.meshkit.bench.systems.BenchmarkWorkload;
import io.meshkit.bench.systems.Driver;
import io.meshkit.bench.systems.Stamps;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * Runs the first part of {@code bench growth}, which measures how the registry performs as it holds more records. For
 * each number of shards in the plan, it writes the missing shard records, waits until the nodes are idle, and measures
 * each workload.
 */
public final class ShardGrowthBenchmark {
    private static final int WARMUP_ROUNDS = 0;
    private static final int ROUNDS = 1;
    private static final int FIRST_ROUND = 1;
    private static final int WATCHERS = 1;
    private static final List<Integer> NO_ARRIVALS = List.of();
    private static final List<BenchmarkTarget> NO_FIXED_TARGETS = List.of();
    private static final String TARGET_NAME = "meshkit";

    private final GrowthContext context;
    private final GrowthPlan plan;
    /** Generates a unique number for each value, so that every put is a change. */
    private final Stamps stamps = new Stamps();

    public ShardGrowthBenchmark(GrowthContext context) {
        this.context = context;
        this.plan = context.plan();
    }

    /**
     * Measures each size in the plan.
     *
     * @throws RegistryException INVALID_REQUEST if an earlier run left more shards than the first size
     */
    public void run() throws IOException, InterruptedException {
        Driver largestDriver = context.driver(plan.shards().getLast());
        int existingShards = KeyLoader.countWritten(largestDriver, largestDriver.keys());
        if (existingShards > plan.shards().getFirst()) {
            throw RegistryException.invalid(
                    String.format(
                            Locale.ROOT,
                            "namespace %s holds %,d shards of an earlier run, more than the first value of --shards",
                            plan.namespace(),
                            existingShards),
                    "Begin --shards with " + existingShards + " or more, or measure a new quorum.");
        }
        // An interrupted run may have left gaps just below its last key, so those keys are written again.
        int firstKeyToWrite = Math.max(0, existingShards - KeyLoader.maxUncertainKeys(largestDriver));
        for (int shards : plan.shards()) {
            measureSize(shards, firstKeyToWrite);
            firstKeyToWrite = shards;
        }
    }

    private void measureSize(int shards, int firstKeyToWrite) throws IOException, InterruptedException {
        Driver driver = context.driver(shards);
        context.print("%,d shards: writing %,d", shards, shards - firstKeyToWrite);
        long startNanos = System.nanoTime();
        KeyLoader.writeKeys(
                driver, firstKeyToWrite, shards, stamps, context.progress().counter(shards - firstKeyToWrite));
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        IdleWait.Outcome idleOutcome = IdleWait.await(context.nodes(), plan.idleTimeout());
        context.print("%,d shards: written in %.1f s; the nodes: %s", shards, seconds, idleOutcome.describe());
        SizeStep step = new SizeStep(
                shards,
                shards - firstKeyToWrite,
                seconds,
                idleOutcome,
                List.of(),
                context.nodes().dataBytes());
        context.save(step);
        Runner runner = new Runner(
                new BenchmarkPlan(
                        plan.workloads(),
                        List.of(plan.outstanding()),
                        NO_ARRIVALS,
                        plan.warmup(),
                        plan.duration(),
                        WARMUP_ROUNDS,
                        /* warmupTimeMax= */ Duration.ZERO,
                        ROUNDS,
                        shards,
                        plan.valueBytes(),
                        WATCHERS),
                NO_FIXED_TARGETS,
                context.progress());
        BenchmarkTarget target = BenchmarkTarget.withExistingKeys(TARGET_NAME, driver, context.nodes());
        for (BenchmarkWorkload workload : plan.workloads()) {
            // A "cell" is a workload at a number of calls in flight. The result is null if the workload is unsupported.
            Sample sample = runner.measure(target, new BenchmarkPlan.Cell(workload, plan.outstanding()), FIRST_ROUND);
            if (sample == null) {
                context.print("%,d shards: skipped the unsupported workload %s", shards, workload.label());
                continue;
            }
            step = step.withSample(sample);
            context.save(step);
            OperationStats stats = sample.stats();
            context.print(
                    "%,d shards: %s: %,.0f/s, p50 %.2f ms, p99 %.2f ms, errors: %s",
                    shards,
                    workload.label(),
                    stats.perSecond(),
                    stats.percentileMs(50),
                    stats.percentileMs(99),
                    OperationStats.formatErrors(stats.errors()));
        }
    }
}
