package io.meshkit.server.node;

import io.meshkit.raft.FatalHandler;
import io.meshkit.server.api.AccessPreprocessors;
import io.meshkit.server.api.AccessRpcHandlers;
import io.meshkit.server.leader.config.ReportHandlers;
import io.meshkit.server.leader.leases.Lessor;
import io.meshkit.server.leader.rebalance.PlanPreprocessor;
import io.meshkit.server.leader.upkeep.FailoverController;
import io.meshkit.server.node.reload.Reloader;
import io.meshkit.server.observe.experiments.ExpiredCertificate;
import io.meshkit.server.quorum.certificates.AuthorityRpcHandlers;
import io.meshkit.server.quorum.clocks.ClockRepair;
import io.meshkit.server.quorum.damage.ScrubRpcHandlers;
import io.meshkit.server.quorum.members.MemberRpcHandlers;
import io.meshkit.server.runtime.calls.MemberCalls;
import io.meshkit.server.runtime.config.ConfigException;
import io.meshkit.server.runtime.config.DenialSettings;
import io.meshkit.server.runtime.config.NodeSettings;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.server.runtime.lifecycle.BackgroundLoop;
import io.meshkit.server.security.access.DenialRecorder;
import io.omnirelay.transport.tls.TlsFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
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
        FeatureContext context = new FeatureContext(node, clientState, nodeServices, calls, fatalHandler);
        leases(context);
        rebalancing(context);
        failover(context);
        certificates(context);
        ReplicationFeature.register(context);
        access(context);
        CapacityFeature.register(context);
        DiscoveryFeature.register(context);
        quorum(context);
        configReports(context);
        new ReloadFeature(reloader).register(context);
        new MonitoringFeature(replicaMetrics).register(context);
        SelfCheckFeature.register(context);
        RecordFeature.register(context);
        openPorts(context);
    }

    private static void openPorts(FeatureContext context) throws ConfigException, IOException {
        NodeContext node = context.node;
        ServerConfig config = node.config();
        ClientEndpoints endpoints = node.shutdownStack().add("client ports", ClientEndpoints.start(context));
        node.shutdownStack()
                .add(
                        "serving status",
                        endpoints.watchServing(context.nodeServices, context.authenticator, node.clock(), config));
        // ExpiredCertificate passes reloaded certificates on to the ports. A chaos experiment can make it substitute an
        // expired one.
        ExpiredCertificate certificate = new ExpiredCertificate(endpoints::reloadTls);
        // Also trust the client certificates that other regions have issued.
        TlsFiles files = config.clientTlsFiles().trusting(context.clientState.regionAuthorities()::addTo);
        boolean mustChainToOwnCa = false;
        node.registerTlsMetrics(node.certificates().watch("clients", files, mustChainToOwnCa, certificate::install));
        for (FeatureContext.AfterOpening step : context.afterOpening) {
            step.run(certificate);
        }
        if (config.get(NodeSettings.TLS_RELOAD_INTERVAL_MS) > 0) {
            node.certificates().start(Duration.ofMillis(config.get(NodeSettings.TLS_RELOAD_INTERVAL_MS)));
        }
        LOG.info("Node {} of {} serves clients on {}", config.node(), config.clusterName(), config.listen());
    }

    /** Serves the lease RPCs, and expires leases while this node is the leader. */
    private static void leases(FeatureContext context) {
        Lessor lessor = context.clientState.lessor();
        context.node.shutdownStack().add("lessor", new BackgroundLoop("lessor", () -> tick(lessor)).start());
        context.leases.addTo(context.rpcs);
    }

    private static void tick(Lessor lessor) throws InterruptedException {
        Thread.sleep(Lessor.TICK_MS);
        try {
            lessor.tick();
        } catch (RuntimeException e) {
            LOG.error(
                    "Lease processing failed; will retry. Leases may expire late meanwhile, so dead peers"
                            + " may stay registered. If this repeats, restart this node",
                    e);
        }
    }

    /** Computes rebalance plans, and carries out their moves while this node is the leader. */
    private static void rebalancing(FeatureContext context) {
        context.node
                .shutdownStack()
                .add("rebalancer", context.clientState.rebalancer().start());
        PlanPreprocessor.addTo(context.rpcs, context.replica, context.nodeServices.barrier());
    }

    /** Fails clusters over automatically while this node is the leader. */
    private static void failover(FeatureContext context) {
        NodeContext node = context.node;
        FailoverController controller =
                new FailoverController(context.replica, context.clientState.lessor(), node.clock(), node.metrics());
        node.shutdownStack().add("cluster failover", new BackgroundLoop("cluster-failover", controller::step).start());
    }

    /** Exchanges join tokens for certificates, serves the CA certificates, and rotates the CAs. */
    private static void certificates(FeatureContext context) {
        NodeServices nodeServices = context.nodeServices;
        nodeServices.bootstrapping().addTo(context.rpcs);
        context.routes.add(nodeServices.bootstrapping().anchorRoute());
        new AuthorityRpcHandlers(
                        context.node.config(),
                        nodeServices.authorities(),
                        nodeServices.proposals(),
                        context.node.clock())
                .addTo(context.rpcs);
    }

    /** Serves the RPCs of access control, and records denied requests in the audit history. */
    private static void access(FeatureContext context) {
        ClientState clientState = context.clientState;
        BooleanSupplier isAccessInitialized = () -> clientState.access().revision() > 0;
        DenialRecorder recorder = new DenialRecorder(
                clientState.denialBuffer(),
                context.nodeServices::submit,
                isAccessInitialized,
                context.node
                        .liveConfig()
                        .value(
                                "record of denied attempts",
                                config -> new DenialRecorder.Limits(
                                        config.get(DenialSettings.FLUSH_INTERVAL_MS),
                                        config.get(DenialSettings.ROWS_PER_FLUSH_MAX))),
                clientState.denials().unrecordedCounter());
        context.node.shutdownStack().add("denied attempts", recorder.start());
        new AccessRpcHandlers(context.reads, clientState.access()).addTo(context.rpcs);
        Supplier<List<String>> issuerPrefixes = context.node
                .liveConfig()
                .value(
                        "prefixes of issuers",
                        config -> config.jwtIssuers().stream()
                                .map(jwt -> jwt.rules().prefix())
                                .toList());
        AccessPreprocessors.addTo(
                context.rpcs, context.nodeServices.random(), issuerPrefixes, context.replica::featureLevel);
    }

    /** Serves membership changes, upgrades, clock repair, and scrubs, which verify the checksums of a node's files. */
    private static void quorum(FeatureContext context) {
        NodeServices nodeServices = context.nodeServices;
        MemberRpcHandlers members = new MemberRpcHandlers(
                context.replica, nodeServices.members(), nodeServices.upgrades(), context.calls, nodeServices.retry());
        members.addTo(context.rpcs);
        context.node
                .shutdownStack()
                .add("automatic upgrade", nodeServices.automaticUpgrade().start());
        ClockRepair repair = new ClockRepair(
                nodeServices.clocks(), context.replica, nodeServices.proposals(), nodeServices.barrier());
        repair.register(context.node.metrics());
        repair.addTo(context.rpcs);
        ScrubRpcHandlers scrubs = DamageChecks.startScrubs(context.node, context.replica, context.fatalHandler);
        scrubs.addTo(context.rpcs);
    }

    /** Collects and serves the reports of which version of a config document each application has applied. */
    private static void configReports(FeatureContext context) {
        ReportHandlers reports = new ReportHandlers(
                context.replica.self(),
                context.nodeServices.reports(),
                context.calls,
                context.nodeServices.retry(),
                context.reads,
                context.clientState.access(),
                context.clientState.denials(),
                context.clientState.regions());
        reports.addTo(context.rpcs);
    }
}
