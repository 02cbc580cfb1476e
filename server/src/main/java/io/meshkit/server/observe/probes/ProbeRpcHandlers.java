package io.meshkit.server.observe.probes;

import com.codahale.metrics.Counter;
import com.codahale.metrics.DefaultSettableGauge;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.SettableGauge;
import io.meshkit.probes.ProbeMetric;
import io.meshkit.probes.ProbeScheduler;
import io.meshkit.server.runtime.calls.RpcHandlers;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.v1.ListProbeHistoryRequest;
import io.meshkit.v1.ListProbesRequest;
import io.meshkit.v1.ProbeResult;
import io.meshkit.v1.ProbeResults;
import io.meshkit.v1.RunProbeRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Handles the RPCs that list this node's probes (periodic self-checks), return their history, and run one on demand. It
 * also exports their results as metrics, and logs changes of their health. Thread-safe.
 */
public record ProbeRpcHandlers(ProbeScheduler scheduler) {
    private static final Logger LOG = LoggerFactory.getLogger(ProbeRpcHandlers.class);

    public void addTo(RpcHandlers rpcs) {
        rpcs.on(ListProbesRequest.class, (_, _, _) -> toResponse(scheduler.latest()));
        rpcs.on(ListProbeHistoryRequest.class, (request, _, _) -> toResponse(scheduler.history(request.getName())));
        rpcs.on(
                RunProbeRequest.class,
                (request, _, deadline) -> toResponse(List.of(Waits.await(scheduler.run(request.getName()), deadline))));
    }

    private static ProbeResults toResponse(List<ProbeResult> results) {
        return ProbeResults.newBuilder().addAllResults(results).build();
    }

    /** Starts exporting and logging the scheduler's results. */
    public void observe(MetricRegistry metrics) {
        // Probes are already running, so subscribe first, and never let an older result replace a newer one.
        Map<String, Long> runCountByProbe = new ConcurrentHashMap<>();
        Consumer<ProbeResult> recordIfNewest =
                result -> runCountByProbe.compute(result.getProbe(), (probe, latestRunCount) -> {
                    if (latestRunCount != null && latestRunCount > result.getRuns()) {
                        return latestRunCount;
                    }
                    updateMetrics(metrics, result);
                    return result.getRuns();
                });
        scheduler.addListener(result -> {
            recordIfNewest.accept(result);
            if (result.getChanged()) {
                LOG.atLevel(result.getOk() ? Level.INFO : Level.WARN)
                        .log(
                                "Probe {} {}: {}. For its recent results, run: omnirelay mesh probes history {}"
                                        + " --node {}",
                                result.getProbe(),
                                result.getOk() ? "is healthy again" : "is failing",
                                result.getMessage(),
                                result.getProbe(),
                                result.getSource());
            }
        });
        scheduler.latest().forEach(recordIfNewest);
    }

    private static void updateMetrics(MetricRegistry metrics, ProbeResult result) {
        for (ProbeMetric metric : ProbeMetric.ALL) {
            Number value = metric.value().apply(result);
            if (metric.isCounter()) {
                Counter counter = metrics.counter(metric.seriesName(result));
                counter.inc(value.longValue() - counter.getCount());
            } else {
                metrics.<SettableGauge<Number>>gauge(metric.seriesName(result), () -> new DefaultSettableGauge<>(0))
                        .setValue(value);
            }
        }
    }
}
