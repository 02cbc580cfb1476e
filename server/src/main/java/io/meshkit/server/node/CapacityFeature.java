package io.meshkit.server.node;

import io.meshkit.api.RegistryException;
import io.meshkit.api.RequestIds;
import io.meshkit.domain.Commands;
import io.meshkit.domain.config.PurgeSteps;
import io.meshkit.server.leader.upkeep.JournalRetention;
import io.meshkit.server.leader.upkeep.LeaderUpkeep;
import io.meshkit.server.leader.upkeep.PeerRetention;
import io.meshkit.server.node.reload.ReloadableConfig;
import io.meshkit.server.observe.capacity.CapacityMetrics;
import io.meshkit.server.observe.capacity.CapacityRpcHandlers;
import io.meshkit.server.runtime.config.JournalSettings;
import io.meshkit.server.runtime.config.LimitsSettings;
import io.meshkit.server.runtime.config.RaftSettings;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.server.security.access.RestoreFile;
import io.meshkit.v1.Command;
import io.meshkit.v1.SeedAccessRequest;

/**
 * Wires the capacity parts of the client API when a node starts. It starts the leader's periodic maintenance, which
 * compacts the journal (the history of changes) and deletes deregistered peers, and registers the RPC and metrics that
 * report usage against limits.
 */
final class CapacityFeature {
    private static final long PADDING_TIMEOUT_MS = 5_000;

    private CapacityFeature() {}

    static void register(FeatureContext featureContext) {
        NodeContext node = featureContext.node;
        ReloadableConfig liveConfig = node.liveConfig();
        ServerConfig config = node.config();
        // value and liveNumber return suppliers that follow configuration reloads. The maintenance also creates the
        // initial access records, and polls for a file that restores lost admin access.
        LeaderUpkeep upkeep = new LeaderUpkeep(
                        featureContext.replica,
                        node.clusterId(),
                        liveConfig.value("journal", JournalRetention::of),
                        liveConfig.value("peers that have left", PeerRetention::fromConfig),
                        node.liveNumber(LimitsSettings.PEERS_MAX),
                        liveConfig.value("limits on stored bytes", LimitsSettings::forPrincipals),
                        node.principals().hasAdmin()
                                ? node.principals().seed()
                                : SeedAccessRequest.getDefaultInstance(),
                        new RestoreFile(config.accessFile(), config.dataDirectory(), node.clock()::millis),
                        view -> featureContext
                                .nodeServices
                                .reports()
                                .nextReleaseStep(view, featureContext.clientState.regions()::readReleaseReports)
                                .orElseGet(() ->
                                        PurgeSteps.nextRequest(view, config.get(RaftSettings.LOG_SEGMENT_BYTES_MAX))),
                        node.liveNumber(JournalSettings.CHECK_INTERVAL_MS),
                        node.clock(),
                        node.version())
                .start();
        node.shutdownStack().add("leader maintenance", upkeep);
        featureContext.replica.setLogPadding(
                () -> appendPadding(featureContext.nodeServices, config.get(RaftSettings.LOG_SEGMENT_BYTES_MAX)));

        CapacityMetrics.register(node.metrics(), featureContext.replica, liveConfig);
        CapacityRpcHandlers capacity = new CapacityRpcHandlers(
                featureContext.replica,
                () -> JournalRetention.of(liveConfig.get()),
                () -> PeerRetention.fromConfig(liveConfig.get()),
                config.dataDirectory(),
                featureContext.admission,
                featureContext.clientState.hub()::watchers,
                () -> liveConfig.get().get(JournalSettings.WATCH_WATCHERS_MAX),
                node.clock());
        capacity.addTo(featureContext.rpcs);
    }

    private static boolean appendPadding(NodeServices services, long logFileBytes) {
        Command command = Commands.wrapAsSystem(PurgeSteps.padding(logFileBytes), "meshkit:purge");
        try {
            return !services.submit(Commands.withRequestId(command, RequestIds.next("purge")), PADDING_TIMEOUT_MS)
                    .hasRejection();
        } catch (RegistryException e) {
            if (!e.code().retryable()) {
                throw e;
            }
            return false;
        }
    }
}
