package io.meshkit.bench.run.loop;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * One measurement interval of the trickle workload, which sends single puts at a low, fixed rate to a system that has
 * just started. Successive intervals show how latency and CPU use change as the servers warm up.
 *
 * @param endOffset the end of the interval, measured from the first put
 * @param nodesCpuNanos the nodes' total CPU time in the interval, including JIT compilation and idle work
 */
public record TrickleWindow(
        String system, int perSecond, Duration endOffset, OperationStats stats, long nodesCpuNanos) {
    static final List<String> HEADINGS =
            List.of("trickle", "puts/s", "until s", "p50 ms", "p99 ms", "CPU ms/put", "errors");

    /** Returns the table cells that match {@link #HEADINGS}. */
    public List<String> cells() {
        return List.of(
                system,
                Integer.toString(perSecond),
                Long.toString(endOffset.toSeconds()),
                formatOrDash(stats.percentileMs(50)),
                formatOrDash(stats.percentileMs(99)),
                formatOrDash(cpuMsPerPut()),
                OperationStats.formatErrors(stats.errors()));
    }

    /** Formats cells or headings as a line of a table. */
    public static String formatRow(List<String> cells) {
        return String.format(Locale.ROOT, "%-22s %7s %8s %9s %9s %11s  %s", cells.toArray());
    }

    JsonObject toJson() {
        JsonObject json = new JsonObject();
        json.addProperty("system", system);
        json.addProperty("perSecond", perSecond);
        json.addProperty("untilMs", endOffset.toMillis());
        json.addProperty("operations", stats.operations());
        json.addProperty("p50Ms", Results.finiteOrNull(stats.percentileMs(50)));
        json.addProperty("p99Ms", Results.finiteOrNull(stats.percentileMs(99)));
        json.addProperty("serverCpuMicrosPerOperation", Results.finiteOrNull(cpuMsPerPut() * 1e3));
        json.add("errors", new Gson().toJsonTree(stats.errors()));
        return json;
    }

    private double cpuMsPerPut() {
        return nodesCpuNanos / 1e6 / stats.operations();
    }

    private static String formatOrDash(double value) {
        return Double.isFinite(value) ? String.format(Locale.ROOT, "%.2f", value) : "-";
    }
}
