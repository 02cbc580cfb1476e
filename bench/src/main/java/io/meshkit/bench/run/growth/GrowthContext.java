package io.meshkit.bench.run.growth;

import io.meshkit.bench.run.quorum.BenchProgress;
import io.meshkit.bench.run.quorum.LocalNodes;
import io.meshkit.bench.systems.Dataset;
import io.meshkit.bench.systems.Driver;
import java.io.IOException;
import java.util.function.Function;

/**
 * The state that the two parts of the {@code bench growth} benchmark share: the measurements at growing numbers of
 * shard records, and those at growing numbers of watchers. A step is the result at one such number. Saving a step adds
 * it to the results and rewrites the result files.
 *
 * @param drivers creates the client adapter for a dataset; all share one client, so they must not be closed
 * @param nodes the server processes on this machine, whose CPU time and memory are measured
 */
public record GrowthContext(
        GrowthPlan plan,
        Function<Dataset, Driver> drivers,
        LocalNodes nodes,
        GrowthResults results,
        GrowthFiles files,
        BenchProgress progress) {
    /** Returns a driver for the first {@code shards} shards of the benchmark's namespace. */
    Driver driver(int shards) {
        return drivers.apply(Dataset.of(plan.namespace(), shards, plan.valueBytes()));
    }

    void save(SizeStep step) throws IOException {
        results.put(step);
        files.save(results);
    }

    void save(WatchStep step) throws IOException {
        results.add(step);
        files.save(results);
    }

    void print(String format, Object... values) {
        progress.print(format, values);
    }
}
