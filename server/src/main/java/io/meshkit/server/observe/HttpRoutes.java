package io.meshkit.server.observe;

import io.meshkit.server.quorum.status.QuorumStatus;
import io.meshkit.server.quorum.status.Readiness;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.Principal;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.omnirelay.transport.Route;
import io.omnirelay.transport.Route.Response;
import io.omnirelay.transport.internal.formats.JsonWriter;
import io.omnirelay.transport.internal.formats.Mapping;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Supplier;

/**
 * The health, metrics and OpenAPI routes of the HTTPS port. {@code /livez} and {@code /readyz} need no authentication,
 * because orchestrator probes have no credential; they reveal only whether the node is healthy and whether its disk is
 * faulty. The other routes, and the details of {@code /healthz}, need the scope {@code mesh.observe}.
 */
public final class HttpRoutes {
    private static final long DETAILS_TIMEOUT_MS = 2_000;

    private final Readiness readiness;
    private final QuorumStatus status;
    private final Supplier<String> metrics;
    private final Supplier<byte[]> openApi;

    public HttpRoutes(Readiness readiness, QuorumStatus status, Supplier<String> metrics, Supplier<byte[]> openApi) {
        this.readiness = readiness;
        this.status = status;
        this.metrics = metrics;
        this.openApi = openApi;
    }

    public List<Route> all() {
        return List.of(
                new Route("/livez", request -> livenessResponse()),
                new Route("/readyz", request -> readinessResponse()),
                new Route("/healthz", request -> healthResponse()),
                new Route("/metrics", request -> metricsResponse()),
                new Route("/openapi.json", request -> new Response(200, "application/json", openApi.get())));
    }

    private Response livenessResponse() {
        // The node fails the liveness check only if it is a leader that is stuck applying entries, which a restart
        // fixes.
        return status.isAlive()
                ? Response.text(200, "ok\n")
                : Response.text(503, "this node is the leader, but has stopped applying log entries\n");
    }

    private Response readinessResponse() {
        if (readiness.isReady()) {
            return Response.text(200, "ok\n");
        }
        return Response.text(
                503, "not ready" + readiness.diskProblem().map(": "::concat).orElse("") + "\n");
    }

    /** Like {@code /readyz}, but with details for callers that may see them. */
    private Response healthResponse() {
        return Principal.KEY.get() == null ? readinessResponse() : detailsResponse();
    }

    private Response detailsResponse() {
        GetQuorumStatusResponse nodeStatus = status.get(Deadline.inMs(DETAILS_TIMEOUT_MS));
        Mapping json = Mapping.of("ready", nodeStatus.getReady())
                .with("node", nodeStatus.getNode())
                .with("role", nodeStatus.getRole())
                .with("leader", nodeStatus.getLeader())
                .with("term", nodeStatus.getTerm())
                .with("appliedIndex", nodeStatus.getAppliedIndex())
                .with("committedIndex", nodeStatus.getCommittedIndex())
                .with("revision", nodeStatus.getRevision())
                .with("diskFreeBytes", nodeStatus.getDiskFreeBytes())
                .with("diskLow", nodeStatus.getDiskLow())
                .with("version", nodeStatus.getVersion());
        return Response.json(nodeStatus.getReady() ? 200 : 503, JsonWriter.compact(json) + "\n");
    }

    private Response metricsResponse() {
        return new Response(
                200, PrometheusTextFormatWriter.CONTENT_TYPE, metrics.get().getBytes(StandardCharsets.UTF_8));
    }
}
