package io.meshkit.probes;

import com.google.protobuf.util.Durations;
import io.meshkit.v1.ProbeResult;
import io.meshkit.v1.ProbeState;
import java.util.List;
import java.util.function.Function;

/**
 * A Prometheus metric that is exported for every health probe, and is read from the probe's last result. Registry nodes
 * and the probe agent export the same ones.
 */
public record ProbeMetric(String name, String help, Function<ProbeResult, Number> value) {
    public static final List<ProbeMetric> ALL = List.of(
            new ProbeMetric(
                    "meshkit_probe_failing",
                    "1 while the probe is failing.",
                    result -> result.getState() == ProbeState.PROBE_STATE_FAILING ? 1 : 0),
            new ProbeMetric(
                    "meshkit_probe_latency_seconds",
                    "Latency of the probe's last run.",
                    result -> Durations.toNanos(result.getLatency()) / 1e9),
            new ProbeMetric("meshkit_probe_runs_total", "Total number of runs of the probe.", ProbeResult::getRuns),
            new ProbeMetric(
                    "meshkit_probe_failures_total",
                    "Total number of failed runs of the probe.",
                    ProbeResult::getFailedRuns));

    public boolean isCounter() {
        return name.endsWith("_total");
    }

    public String seriesName(ProbeResult result) {
        return name + "{probe=\"" + result.getProbe() + "\"}";
    }
}
