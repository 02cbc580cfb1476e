package io.meshkit.server.node;

import io.meshkit.raft.FatalHandler;
import io.meshkit.server.node.reload.Reloader;
import io.meshkit.server.observe.experiments.ExpiredCertificate;
import io.meshkit.server.runtime.calls.MemberCalls;
import io.meshkit.server.runtime.config.ConfigException;
import io.meshkit.server.runtime.config.NodeSettings;
import io.meshkit.server.runtime.config.ServerConfig;
import io.omnirelay.transport.tls.TlsFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the client API of a node, over a Raft member or an in-memory replica. Each feature first registers its RPCs,
 * routes, metrics and background tasks in a {@link FeatureContext}. Then the client ports open with all of them.
 */
public final class ClientApiWiring {
    private static final Logger LOG = LoggerFactory.getLogger(ClientApiWiring.class);

    private ClientApiWiring() {}

    /**
     * Starts the features in the listed order. Closing the node stops them in the reverse order.
     *
     * @param replicaMetrics additional values for {@code /metrics}, by name
     * @throws IOException if a port is in use or a file cannot be read
     */
    public static void start(
            NodeContext node,
            ClientState clientState,
            NodeServices nodeServices,
            MemberCalls calls,
            Reloader reloader,
            FatalHandler fatalHandler,
            Supplier<Map<String, Number>> replicaMetrics)
            throws ConfigException, IOException {
        FeatureContext featureContext = new FeatureContext(node, clientState, nodeServices, calls, fatalHandler);
        LeaseFeature.register(featureContext);
        RebalanceFeature.register(featureContext);
        FailoverFeature.register(featureContext);
        CertificateFeature.register(featureContext);
        ReplicationFeature.register(featureContext);
        AccessFeature.register(featureContext);
        CapacityFeature.register(featureContext);
        DiscoveryFeature.register(featureContext);
        QuorumFeature.register(featureContext);
        ConfigReportFeature.register(featureContext);
        new ReloadFeature(reloader).register(featureContext);
        new MonitoringFeature(replicaMetrics).register(featureContext);
        SelfCheckFeature.register(featureContext);
        RecordFeature.register(featureContext);
        openPorts(featureContext);
    }

    private static void openPorts(FeatureContext featureContext) throws ConfigException, IOException {
        NodeContext node = featureContext.node;
        ServerConfig config = node.config();
        ClientEndpoints endpoints = node.shutdownStack().add("client ports", ClientEndpoints.start(featureContext));
        node.shutdownStack()
                .add(
                        "serving status",
                        endpoints.watchServing(
                                featureContext.nodeServices, featureContext.authenticator, node.clock(), config));
        // ExpiredCertificate passes reloaded certificates on to the ports. A chaos experiment can make it substitute an
        // expired one.
        ExpiredCertificate certificate = new ExpiredCertificate(endpoints::reloadTls);
        // Also trust the client certificates that other regions have issued.
        TlsFiles files = config.clientTlsFiles().trusting(featureContext.clientState.regionAuthorities()::addTo);
        boolean mustChainToOwnCa = false;
        node.registerTlsMetrics(node.certificates().watch("clients", files, mustChainToOwnCa, certificate::install));
        for (FeatureContext.AfterOpening step : featureContext.afterOpening) {
            step.run(certificate);
        }
        if (config.get(NodeSettings.TLS_RELOAD_INTERVAL_MS) > 0) {
            node.certificates().start(Duration.ofMillis(config.get(NodeSettings.TLS_RELOAD_INTERVAL_MS)));
        }
        LOG.info("Node {} of {} serves clients on {}", config.node(), config.clusterName(), config.listen());
    }
}
