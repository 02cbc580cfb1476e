package io.meshkit.server.runtime.telemetry;

import io.grpc.ServerInterceptor;
import io.meshkit.raft.ApplyListener;
import io.meshkit.raft.StateFunction;
import io.meshkit.server.runtime.config.ServerConfig;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The {@link Tracing} implementation that exports OpenTelemetry spans to a collector by OTLP over HTTP. Spans are sent
 * in the background, and dropped if the collector does not keep up.
 */
final class OtlpTracing implements Tracing {
    private static final int QUEUED_SPANS_MAX = 8_192;
    private static final Duration SEND_INTERVAL = Duration.ofSeconds(1);

    /**
     * How long closing waits for the last spans to be sent, so that an unreachable collector cannot hold up a restart.
     */
    private static final long CLOSE_MS = 2_000;

    private final SdkTracerProvider provider;
    private final Spans spans;
    /** Creates the spans for the Raft log entries that traced calls propose. */
    private final LogSpans logSpans;

    private OtlpTracing(SdkTracerProvider provider, String version) {
        this.provider = provider;
        this.spans = new Spans(provider.get("io.meshkit.server", version));
        this.logSpans = new LogSpans(spans);
    }

    static Tracing open(ServerConfig config, ServerConfig.Traces traces, String version) {
        Resource node = Resource.getDefault().toBuilder()
                .put("service.name", "meshkit-registry")
                .put("service.namespace", config.clusterName())
                .put("service.instance.id", config.node())
                .put("service.version", version)
                .build();
        SpanExporter exporter = OtlpHttpSpanExporter.builder()
                .setEndpoint(traces.endpoint().toString())
                .build();
        return new OtlpTracing(
                SdkTracerProvider.builder()
                        .setResource(node)
                        .setSampler(Sampler.parentBased(Sampler.traceIdRatioBased(traces.sampledPerMillion() / 1e6)))
                        .addSpanProcessor(BatchSpanProcessor.builder(exporter)
                                .setMaxQueueSize(QUEUED_SPANS_MAX)
                                .setScheduleDelay(SEND_INTERVAL)
                                .build())
                        .build(),
                version);
    }

    @Override
    public List<ServerInterceptor> clientPortInterceptors() {
        return List.of(TracingServerInterceptor.startingTraces(spans, logSpans));
    }

    @Override
    public List<ServerInterceptor> memberPortInterceptors() {
        return List.of(TracingServerInterceptor.continuingTraces(spans, logSpans));
    }

    @Override
    public StateFunction wrap(StateFunction state) {
        return new TracedState(state, logSpans);
    }

    @Override
    public ApplyListener applyListener() {
        return logSpans;
    }

    @Override
    public void close() {
        provider.shutdown().join(CLOSE_MS, TimeUnit.MILLISECONDS);
    }
}
