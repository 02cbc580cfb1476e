package io.omnirelay.cli.probe;

import com.sun.net.httpserver.HttpServer;
import io.meshkit.api.RegistryException;
import io.meshkit.probes.ProbeMetric;
import io.meshkit.probes.ProbeScheduler;
import io.meshkit.v1.ProbeResult;
import io.meshkit.v1.ProbeResults;
import io.omnirelay.cli.output.Json;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Supplier;

/**
 * The HTTP server of {@code omnirelay probe}, an agent that periodically runs health checks (probes) against the
 * registry. It serves the latest results as JSON and as Prometheus metrics, under the same paths as a registry node,
 * without authentication.
 */
final class AgentHttpServer {
    private AgentHttpServer() {}

    /** Starts the server, which runs until the process exits. */
    static void serve(String address, ProbeScheduler scheduler) {
        HttpServer server;
        try {
            URI uri = URI.create("//" + address);
            server = HttpServer.create(new InetSocketAddress(uri.getHost(), uri.getPort()), 0);
        } catch (IOException | IllegalArgumentException e) {
            throw RegistryException.invalid(
                    "cannot listen on " + address + ": " + e.getMessage(),
                    "Set --listen to HOST:PORT, with an address of this machine and a free port.");
        }
        route(
                server,
                "/omnirelay/control/probes",
                "application/json",
                () -> Json.indented(ProbeResults.newBuilder()
                        .addAllResults(scheduler.latest())
                        .build()));
        route(server, "/metrics", "text/plain; version=0.0.4; charset=utf-8", () -> metrics(scheduler.latest()));
        server.setExecutor(Thread::startVirtualThread);
        server.start();
    }

    private static void route(HttpServer server, String path, String type, Supplier<String> text) {
        server.createContext(path, exchange -> {
            try (exchange) {
                byte[] body = text.get().getBytes(StandardCharsets.UTF_8);
                exchange.getResponseHeaders().set("content-type", type);
                exchange.sendResponseHeaders(200, body.length);
                exchange.getResponseBody().write(body);
            }
        });
    }

    private static String metrics(List<ProbeResult> results) {
        StringBuilder text = new StringBuilder();
        for (ProbeMetric metric : ProbeMetric.ALL) {
            text.append("# HELP " + metric.name() + " " + metric.help() + "\n# TYPE " + metric.name()
                    + (metric.isCounter() ? " counter\n" : " gauge\n"));
            results.forEach(result ->
                    text.append(metric.seriesName(result) + " " + metric.value().apply(result) + "\n"));
        }
        return text.toString();
    }
}
