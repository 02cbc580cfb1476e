package io.meshkit.server.node;

import io.meshkit.server.api.Contract;
import io.meshkit.server.api.console.ConsoleDns;
import io.meshkit.server.api.console.ConsoleFiles;
import io.meshkit.server.observe.HttpRoutes;
import io.meshkit.server.observe.IndexRoute;
import io.meshkit.server.observe.NodeGauges;
import io.meshkit.server.observe.PrometheusExporter;
import io.meshkit.server.quorum.disk.DiskGate;
import io.meshkit.server.runtime.config.ServerConfig;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Registers the monitoring routes of the client API when a node starts: the health checks, the metrics, the OpenAPI
 * document and the web console.
 *
 * @param replicaMetrics additional values for {@code /metrics}, by name
 */
record MonitoringFeature(Supplier<Map<String, Number>> replicaMetrics) {
    void register(FeatureContext context) {
        NodeContext node = context.node;
        NodeServices nodeServices = context.nodeServices;
        ServerConfig config = node.config();
        DiskGate disk = nodeServices.log().disk();
        NodeGauges.register(
                node.metrics(), context.replica, nodeServices.barrier(), config.dataDirectory(), disk, node.version());
        HttpRoutes routes = new HttpRoutes(
                nodeServices.readiness(),
                nodeServices.status(),
                () -> PrometheusExporter.render(node.metrics(), replicaMetrics.get()),
                new OpenApiDocument(node.version()));
        context.routes.addAll(routes.all());
        context.routes.addAll(ConsoleFiles.routes());
        context.routes.add(ConsoleDns.route(config));
        context.routes.add(IndexRoute.route(Contract.SERVICES));
    }
}
