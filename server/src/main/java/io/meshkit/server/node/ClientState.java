package io.meshkit.server.node;

import io.meshkit.raft.Replica;
import io.meshkit.server.api.Contract;
import io.meshkit.server.api.policy.HostPolicy;
import io.meshkit.server.api.policy.LivePolicy;
import io.meshkit.server.api.policy.PolicyMetrics;
import io.meshkit.server.api.watch.WatchHub;
import io.meshkit.server.api.watch.WatchLimits;
import io.meshkit.server.api.watch.WatchMetrics;
import io.meshkit.server.discovery.Discovery;
import io.meshkit.server.leader.leases.LeaseAuthorizer;
import io.meshkit.server.leader.leases.LeaseMetrics;
import io.meshkit.server.leader.leases.LeaseSettings;
import io.meshkit.server.leader.leases.Lessor;
import io.meshkit.server.leader.leases.ReplicaLeaseLog;
import io.meshkit.server.leader.rebalance.RebalanceMetrics;
import io.meshkit.server.leader.rebalance.Rebalancer;
import io.meshkit.server.leader.replication.CredentialSource;
import io.meshkit.server.leader.replication.LinkIdentity;
import io.meshkit.server.leader.replication.RegionView;
import io.meshkit.server.node.reload.ReloadableConfig;
import io.meshkit.server.observe.experiments.ExperimentWatch;
import io.meshkit.server.quorum.certificates.WorkloadAuthorities;
import io.meshkit.server.runtime.clock.NodeClock;
import io.meshkit.server.runtime.config.ConfigException;
import io.meshkit.server.runtime.config.DenialSettings;
import io.meshkit.server.runtime.config.LeasesSettings;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.server.security.access.AccessState;
import io.meshkit.server.security.access.DenialBuffer;
import io.meshkit.server.security.access.Denials;
import io.meshkit.server.security.access.RegionAuthorities;
import io.meshkit.server.security.admission.CallPriorities;
import io.omnirelay.transport.policy.DowngradeLog;
import io.omnirelay.transport.policy.TransportPolicyGate;
import java.util.List;

/**
 * Creates and holds the node's in-memory components that serve clients, such as the access cache, the watch hub, the
 * lease manager (lessor) and the discovery catalog. Most of them are kept up to date from the applied Raft log entries.
 *
 * @param gate enforces the transport policy, which says which transports and encodings clients may use
 * @param livePolicy applies changes of the transport policy at run time
 * @param downgrades logs calls that used an allowed but not preferred transport
 * @param denialBuffer buffers denied calls until they are written to the audit history
 * @param experiments runs chaos experiments on this node
 */
public record ClientState(
        TransportPolicyGate gate,
        PolicyMetrics policyMetrics,
        LivePolicy livePolicy,
        DowngradeLog downgrades,
        AccessState access,
        DenialBuffer denialBuffer,
        Denials denials,
        CallPriorities priorities,
        WatchHub hub,
        Lessor lessor,
        LeaseAuthorizer.OwnerChecks leaseOwnerChecks,
        Rebalancer rebalancer,
        RegionView regions,
        CredentialSource sharedCredentials,
        RegionAuthorities regionAuthorities,
        Discovery discovery,
        ExperimentWatch experiments) {

    /**
     * Creates the components.
     *
     * @throws ConfigException if the host's transport policy is not valid
     */
    public static ClientState create(NodeContext node, Replica replica, AppliedEntries entries) throws ConfigException {
        ServerConfig config = node.config();
        NodeClock clock = node.clock();
        DowngradeLog downgrades = new DowngradeLog(clock::millis);
        PolicyMetrics policyMetrics = new PolicyMetrics(node.metrics(), clock::millis);
        TransportPolicyGate gate = new TransportPolicyGate(
                HostPolicy.requireValid(config, clock.instant()).policy(), policyMetrics, downgrades, clock::millis);
        LivePolicy livePolicy = new LivePolicy(
                config.transportPolicy(),
                config.http3().enabled(),
                gate,
                policyMetrics,
                replica,
                node.executor(),
                clock::millis);
        AccessState access = new AccessState(node.principals(), replica, clock);
        ReloadableConfig liveConfig = node.liveConfig();
        // LiveConfig applies reloaded settings: register() adds a callback, and value() returns a supplier of the
        // current value.
        liveConfig.register(
                "transport policy",
                ServerConfig::transportPolicy,
                livePolicy::replaceHostPolicy,
                livePolicy::hostPolicy);
        DenialBuffer denialBuffer = new DenialBuffer(
                config.node(),
                liveConfig.value(
                                "rows of denied attempts",
                                currentConfig -> currentConfig.get(DenialSettings.ROWS_HELD_MAX))::get,
                clock::millis);
        CallPriorities priorities = node.shutdownStack()
                .add("priorities of calls", CallPriorities.start(node.executor(), Contract.scopes(), node.metrics()));
        WatchHub hub = new WatchHub(
                liveConfig.value("watches", WatchLimits::of),
                new WatchMetrics(node.metrics()),
                replica,
                priorities.forLaterSteps());
        LeaseMetrics leaseMetrics = new LeaseMetrics(node.metrics());
        Lessor lessor = new Lessor(
                liveConfig.value("leases", ClientState::leaseSettings),
                new ReplicaLeaseLog(replica),
                clock,
                System::nanoTime,
                leaseMetrics);
        leaseMetrics.register(lessor::counts);
        Rebalancer rebalancer = new Rebalancer(new RebalanceMetrics(node.metrics()), replica, clock);
        RegionView regions = new RegionView(replica, node.clusterId(), LinkIdentity.load(config), clock);
        CredentialSource sharedCredentials =
                new CredentialSource(replica, node.clusterId(), () -> WorkloadAuthorities.list(config));
        Discovery discovery = new Discovery(replica);
        ExperimentWatch experiments = new ExperimentWatch(replica, node.activeFault(), clock);
        List.of(livePolicy, access, hub, lessor, rebalancer, regions, sharedCredentials, discovery, experiments)
                .forEach(listener -> entries.addListener(listener, replica));
        var leaseOwnerChecks = new LeaseAuthorizer.OwnerChecks(replica);
        entries.addListener(leaseOwnerChecks, replica);
        return new ClientState(
                gate,
                policyMetrics,
                livePolicy,
                downgrades,
                access,
                denialBuffer,
                new Denials(node.metrics(), denialBuffer),
                priorities,
                hub,
                lessor,
                leaseOwnerChecks,
                rebalancer,
                regions,
                sharedCredentials,
                new RegionAuthorities(replica, clock),
                discovery,
                experiments);
    }

    private static LeaseSettings leaseSettings(ServerConfig config) {
        return new LeaseSettings(
                config.get(LeasesSettings.SUSPECT_GRACE_MS),
                config.get(LeasesSettings.CHECKPOINT_INTERVAL_MS),
                config.get(LeasesSettings.EXPIRY_GUARD_PERCENT),
                config.get(LeasesSettings.EXPIRY_GUARD_COUNT_MIN),
                config.get(LeasesSettings.EXPIRY_GUARD_WINDOW_MS),
                config.get(LeasesSettings.EXPIRY_GUARD_HOLD_MAX_MS));
    }
}
