package io.meshkit.bench.run.loop;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import io.meshkit.report.ResultTable;
import java.time.Duration;

/**
 * One measurement interval of the trickle workload, which sends single puts at a low, fixed rate to a system that has
 * just started. Successive intervals show how latency and CPU use change as the servers warm up.
 *
 * @param endOffset the end of the interval, measured from the first put
 * @param nodesCpuNanos the nodes' total CPU time in the interval, including JIT compilation and idle work
 */
public record TrickleWindow(
        String system, int perSecond, Duration endOffset, OperationStats stats, long nodesCpuNanos) {

    public static final ResultTable<TrickleWindow> TABLE = new ResultTable<TrickleWindow>()
            .text("trickle", TrickleWindow::system)
            .count("puts/s", TrickleWindow::perSecond)
            .count("until s", window -> window.endOffset.toSeconds())
            .number("p50 ms", "%.2f", window -> window.stats.percentileMs(50))
            .number("p99 ms", "%.2f", window -> window.stats.percentileMs(99))
            .number("CPU ms/put", "%.2f", TrickleWindow::cpuMsPerPut)
            .text("errors", window -> OperationStats.formatErrors(window.stats.errors()));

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
}
