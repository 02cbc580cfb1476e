package io.meshkit.bench.run.growth;

import io.grpc.Status;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.bench.run.loop.BulkOperations;
import io.meshkit.bench.run.watch.WatchSample;
import io.meshkit.bench.systems.Dataset;
import io.meshkit.bench.systems.Driver;
import io.meshkit.domain.validation.DomainLimits;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Runs the second part of {@code bench growth}, which measures growing numbers of watchers on one node while shards
 * change.
 *
 * <p>Each group of ten watchers watches its own namespace of one shard, and changes go to the namespaces in turn. Every
 * change is therefore delivered ten times whatever the total, so the results show the cost of merely having more
 * watches open.
 */
public final class WatcherGrowthBenchmark {
    public static final int SHARDS_MAX = (int) DomainLimits.DEFAULTS.shardsMax();

    /** The default of the server setting {@code watch.watchers-max}. */
    private static final int WATCHERS_MAX_DEFAULT = 10_000;

    static final String WATCHERS_MAX_HINT =
            "A node accepts watch.watchers-max watches, 10,000 by default. To allow more, restart the quorum, for"
                    + " example with: OMNIRELAY_WATCH_WATCHERS_MAX=20000 ./omnirelay quorum up";

    private static final int DELETES_IN_FLIGHT = 64;

    /** Performs one measurement with the given number of watchers. */
    public interface WatchMeasurement {
        /**
         * Returns the measurement. The watchers are assigned round-robin to the datasets, one dataset per namespace.
         */
        WatchSample measure(int watchers, List<Dataset> datasets) throws InterruptedException;
    }

    private final GrowthContext context;
    private final GrowthPlan plan;
    private final WatchMeasurement measurement;
    private final Dataset watchedDataset;

    public WatcherGrowthBenchmark(GrowthContext context, WatchMeasurement measurement) {
        this.context = context;
        this.plan = context.plan();
        this.measurement = measurement;
        this.watchedDataset = Dataset.of(GrowthPlan.watchedNamespace(0), 1, plan.valueBytes());
    }

    public void run() throws IOException, InterruptedException {
        if (plan.watchers().isEmpty()) {
            return;
        }
        if (plan.watchers().getLast() > WATCHERS_MAX_DEFAULT) {
            context.print(WATCHERS_MAX_HINT);
        }
        deleteExcessShards();
        try {
            for (int watchers : plan.watchers()) {
                WatchStep step = measureStep(watchers);
                context.save(step);
                WatchSample sample = step.sample();
                if (sample == null) {
                    context.print("%,d watchers: FAILED: %s", watchers, step.failure());
                } else {
                    context.print(
                            "%,d watchers: %,.0f changes/s, %,.0f events/s, p50 %.1f ms, p99 %.1f ms, wrong: %d",
                            watchers,
                            sample.changesPerSecond(),
                            sample.deliveredPerSecond(),
                            sample.p50Ms(),
                            sample.p99Ms(),
                            sample.wrong());
                }
            }
        } finally {
            deleteWatchedShards();
        }
    }

    private WatchStep measureStep(int watchers) throws InterruptedException {
        // Lets the nodes finish background work first, so that it does not distort the measurement.
        IdleWait.Outcome idle = IdleWait.await(context.nodes(), plan.idleTimeout());
        int namespaces = GrowthPlan.namespaceCount(watchers);
        context.print("%,d watchers of %,d namespaces; the nodes: %s", watchers, namespaces, idle.describe());
        try {
            WatchSample sample = measurement.measure(watchers, datasets(namespaces));
            return new WatchStep(watchers, namespaces, idle, sample, "", clientRss());
        } catch (RegistryException | IllegalStateException e) {
            String message = String.valueOf(e.getMessage());
            boolean limitReached = e instanceof RegistryException error
                    ? error.code() == ErrorCode.OVERLOADED
                    : Status.fromThrowable(e).getCode() == Status.Code.RESOURCE_EXHAUSTED;
            String failure = limitReached ? message + ". " + WATCHERS_MAX_HINT : message;
            return new WatchStep(watchers, namespaces, idle, null, failure, clientRss());
        }
    }

    /**
     * Deletes shards that the first part of the benchmark created, until the watched shards fit within the registry's
     * limit on the number of shards.
     */
    private void deleteExcessShards() throws InterruptedException {
        deleteWatchedShards();
        int existingShards = plan.shards().getLast();
        int excessShards = existingShards + plan.watchedShardCount() - SHARDS_MAX;
        if (excessShards > 0) {
            context.print("deleting %,d shards: a mesh holds at most %,d", excessShards, SHARDS_MAX);
            Driver driver = context.driver(existingShards);
            // Deletes the highest-numbered shards, because the next run assumes that the remaining ones have no gaps.
            BulkOperations.forEach(
                    excessShards,
                    DELETES_IN_FLIGHT,
                    number -> driver.delete(existingShards - 1 - number),
                    driver::isMissing,
                    context.progress().counter(excessShards));
        }
    }

    private void deleteWatchedShards() throws InterruptedException {
        context.print("deleting the watched shards of this run or an earlier one");
        // A driver is a client for one namespace. Each namespace has one shard, number 0, which may be missing.
        Driver errorClassifier = context.drivers().apply(watchedDataset);
        BulkOperations.forEach(
                plan.watchedShardCount(),
                DELETES_IN_FLIGHT,
                number -> context.drivers()
                        .apply(watchedDataset.withNamespace(GrowthPlan.watchedNamespace(number)))
                        .delete(0),
                errorClassifier::isMissing,
                context.progress().counter(plan.watchedShardCount()));
    }

    private List<Dataset> datasets(int namespaces) {
        return IntStream.range(0, namespaces)
                .mapToObj(number -> watchedDataset.withNamespace(GrowthPlan.watchedNamespace(number)))
                .toList();
    }

    private long clientRss() {
        return context.nodes().proc().sizeBytes(ProcessHandle.current().pid(), "VmRSS");
    }
}
