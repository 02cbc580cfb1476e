package io.meshkit.server;

import com.codahale.metrics.MetricRegistry;
import io.meshkit.raft.FatalHandler;
import io.meshkit.raft.RatisReplica;
import io.meshkit.raft.ReplicaConfig;
import io.meshkit.raft.ReplicaDependencies;
import io.meshkit.raft.StartupException;
import io.meshkit.raft.identity.LostData;
import io.meshkit.raft.identity.RecoveredDirectory;
import io.meshkit.raft.ratis.QuorumReplica;
import io.meshkit.server.node.AppliedEntries;
import io.meshkit.server.node.ClientApiWiring;
import io.meshkit.server.node.ClientState;
import io.meshkit.server.node.DamageChecks;
import io.meshkit.server.node.MemberLinks;
import io.meshkit.server.node.MemberRpcs;
import io.meshkit.server.node.NodeContext;
import io.meshkit.server.node.NodeServices;
import io.meshkit.server.node.RegistryState;
import io.meshkit.server.node.ReplicaConfigs;
import io.meshkit.server.node.reload.ReloadableConfig;
import io.meshkit.server.node.reload.Reloader;
import io.meshkit.server.observe.EntryMetrics;
import io.meshkit.server.quorum.certificates.MemberRenewal;
import io.meshkit.server.quorum.certificates.MemberRenewalHandler;
import io.meshkit.server.quorum.certificates.ProvisionalCertificate;
import io.meshkit.server.quorum.clocks.ClockWatch;
import io.meshkit.server.quorum.damage.ContentHashes;
import io.meshkit.server.quorum.damage.DamagedMember;
import io.meshkit.server.quorum.damage.Quarantine;
import io.meshkit.server.quorum.damage.RepairAdvice;
import io.meshkit.server.quorum.damage.ReportingStore;
import io.meshkit.server.quorum.disk.DiskGate;
import io.meshkit.server.quorum.disk.DiskWatch;
import io.meshkit.server.quorum.internode.NodeServer;
import io.meshkit.server.quorum.members.HistoryWatch;
import io.meshkit.server.quorum.members.MemberRejoin;
import io.meshkit.server.quorum.members.MemberWatch;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.clock.CheckedClock;
import io.meshkit.server.runtime.clock.NodeClock;
import io.meshkit.server.runtime.config.ConfigException;
import io.meshkit.server.runtime.config.LimitsSettings;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.server.runtime.config.StorageSettings;
import io.meshkit.server.runtime.lifecycle.FirstStart;
import io.meshkit.server.runtime.lifecycle.RuntimeInfo;
import io.meshkit.server.runtime.lifecycle.ShutdownStack;
import io.meshkit.server.runtime.lifecycle.StartSequence;
import io.meshkit.storage.CorruptionException;
import io.meshkit.storage.StoreSnapshot;
import io.omnirelay.pki.SecretFiles;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One running member of a quorum: its Raft replica on disk, its connections to the other members, and the client API
 * ({@link ClientApiWiring}) on top of them. {@link #assemble} starts these components in order, and {@link #close} stops
 * them in reverse. {@link NodeSupervisor} creates a new instance for each restart.
 */
final class RegistryNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RegistryNode.class);

    private final ShutdownStack shutdownStack;
    private final NodeServices nodeServices;
    private final Quarantine quarantine;
    private final MetricRegistry metrics;

    private RegistryNode(
            ShutdownStack shutdownStack, NodeServices nodeServices, Quarantine quarantine, MetricRegistry metrics) {
        this.metrics = metrics;
        this.quarantine = quarantine;
        this.shutdownStack = shutdownStack;
        this.nodeServices = nodeServices;
    }

    /**
     * Starts the node. If a step fails, the components already started are closed.
     *
     * @param fatalHandler called when the node must not continue
     * @param damage corruption that this process has detected; if present, the data is replaced
     * @throws ConfigException if the access file is invalid
     * @throws StartupException if the data directory, a port or a certificate cannot be used
     */
    static RegistryNode start(
            ReloadableConfig liveConfig,
            Reloader reloader,
            String version,
            NodeClock clock,
            StartSequence startSequence,
            FatalHandler fatalHandler,
            Optional<CorruptionException> damage)
            throws ConfigException, StartupException {
        ShutdownStack shutdownStack = new ShutdownStack();
        try {
            return assemble(
                    liveConfig,
                    reloader,
                    version,
                    CheckedClock.of(clock),
                    startSequence,
                    fatalHandler,
                    damage,
                    shutdownStack);
        } catch (ConfigException | StartupException | RuntimeException e) {
            shutdownStack.close();
            throw e;
        }
    }

    private static RegistryNode assemble(
            ReloadableConfig liveConfig,
            Reloader reloader,
            String version,
            CheckedClock clock,
            StartSequence startSequence,
            FatalHandler fatalHandler,
            Optional<CorruptionException> damage,
            ShutdownStack shutdownStack)
            throws ConfigException, StartupException {
        ServerConfig config = liveConfig.get();
        NodeContext node = startSequence.runStep(
                "access file and metrics", () -> NodeContext.open(liveConfig, version, clock, shutdownStack));
        // The data directory is private to its owner, because it holds the quorum's key and the hashes of all tokens.
        startSequence.run("environment", () -> {
            SecretFiles.createDirectories(config.dataDirectory());
            LOG.info("Running on {}", RuntimeInfo.describe(config.dataDirectory()));
        });
        MemberLinks memberLinks = startSequence.runStep("certificates", () -> {
            // Replaces this node's certificates if they are unusable, before they are loaded.
            ProvisionalCertificate.issueIfNeeded(config, clock.instant());
            // Fail early on invalid files, before this member joins Raft. They are read again when the ports open.
            config.clientTlsFiles().read();
            return MemberLinks.open(node);
        });
        FirstStart firstStart = new FirstStart(config);
        ReplicaConfig replicaConfig = ReplicaConfigs.replicaConfig(
                config,
                firstStart.isPossible(clock.instant()),
                memberLinks.tls().raft());
        RepairAdvice advice =
                new RepairAdvice(replicaConfig, () -> liveConfig.get().get(StorageSettings.FREE_BYTES_MIN));

        startSequence.run("data directory", () -> {
            // At the first start after a disaster recovery, moves the former member's files aside.
            RecoveredDirectory.prepare(replicaConfig);
            LostData.prepare(replicaConfig);
            DamagedMember damagedMember =
                    new DamagedMember(replicaConfig, memberLinks.directory(), advice, memberLinks.channels());
            if (damage.isPresent()) {
                damagedMember.record(damage.get());
            }
            // If this member lost its data, blocks until the quorum has removed it, and resets it so that it can
            // rejoin.
            MemberRejoin.checkData(
                    replicaConfig,
                    memberLinks.directory(),
                    memberLinks.channels(),
                    damagedMember,
                    startSequence::waiting);
            damagedMember.register(node.metrics());
            // Refuses to start a node that was removed, or a joining node whose id has been used before.
            MemberWatch.checkStart(config, memberLinks.directory(), memberLinks.channels());
        });
        AppliedEntries entries = new AppliedEntries(
                memberLinks.revocationCheck(),
                new EntryMetrics(node.metrics()),
                node.tracing().applyListener());
        RatisReplica replica = startSequence.runStep(
                "store and Raft", () -> startReplica(replicaConfig, node, memberLinks, entries, fatalHandler));
        firstStart.mark();
        DiskGate disk = node.diskGate();
        MemberWatch memberWatch = startSequence.runStep(
                "members", () -> startMonitors(replicaConfig, node, replica, memberLinks, disk, fatalHandler));
        ClientState clients =
                startSequence.runStep("state for clients", () -> ClientState.create(node, replica, entries));
        NodeServices nodeServices = NodeServices.create(
                replica,
                node,
                clients,
                memberLinks.directory(),
                memberLinks.channels(),
                disk,
                () -> replica.problemDescription().or(memberWatch::leaderWarning));
        Quarantine quarantine = new Quarantine(replica, nodeServices.diskProblems(), advice, memberLinks.channels());
        ContentHashes hashes = DamageChecks.startHashChecks(node, replica, memberLinks, entries, fatalHandler);
        startSequence.run("node port", () -> startNodePort(node, memberLinks, nodeServices, quarantine, hashes));
        startSequence.run(
                "client ports",
                () -> ClientApiWiring.start(
                        node, clients, nodeServices, memberLinks.channels(), reloader, fatalHandler, replica::metrics));
        shutdownStack.add("leadership", () -> transferLeadership(nodeServices));
        shutdownStack.add("readiness", nodeServices.readiness()::drain);
        startSequence.complete(node.metrics());
        return new RegistryNode(shutdownStack, nodeServices, quarantine, node.metrics());
    }

    /** Recovers the store and starts the Raft replica. */
    private static RatisReplica startReplica(
            ReplicaConfig replicaConfig,
            NodeContext node,
            MemberLinks memberLinks,
            AppliedEntries entries,
            FatalHandler fatalHandler)
            throws StartupException {
        return node.shutdownStack()
                .add(
                        "replica",
                        QuorumReplica.start(
                                replicaConfig,
                                new ReplicaDependencies(
                                        node.tracing().wrap(RegistryState.replicated()),
                                        ReportingStore.around(ReplicaConfigs.storeOpener(node.config()), fatalHandler),
                                        memberLinks.peerRpc(),
                                        entries,
                                        fatalHandler,
                                        node.clock()::millis)));
    }

    /**
     * Starts the background tasks that monitor membership, divergence from the leader, rejoining and free disk space.
     */
    private static MemberWatch startMonitors(
            ReplicaConfig replicaConfig,
            NodeContext node,
            RatisReplica replica,
            MemberLinks memberLinks,
            DiskGate disk,
            FatalHandler fatalHandler) {
        ShutdownStack shutdownStack = node.shutdownStack();
        memberLinks.attach(replica, node.executor());
        MemberWatch memberWatch = shutdownStack.add(
                "membership monitor",
                MemberWatch.start(replica, memberLinks.directory(), memberLinks.channels(), fatalHandler));
        shutdownStack.add("history monitor", new HistoryWatch(replica, memberLinks.channels(), fatalHandler).start());
        shutdownStack.add(
                "rejoin task",
                MemberRejoin.start(replica, replicaConfig, memberLinks.directory(), memberLinks.channels()));
        shutdownStack.add(
                "disk monitor",
                new DiskWatch(
                                disk,
                                node::freeBytes,
                                replica::compactionBytes,
                                replica,
                                memberLinks.channels(),
                                node.liveNumber(StorageSettings.FREE_CHECK_INTERVAL_MS))
                        .start());
        return memberWatch;
    }

    /**
     * Starts the gRPC port for calls between members, the clock monitor and the renewal of this member's certificate.
     */
    private static void startNodePort(
            NodeContext node,
            MemberLinks memberLinks,
            NodeServices nodeServices,
            Quarantine quarantine,
            ContentHashes hashes)
            throws IOException {
        MemberRenewalHandler renewals = nodeServices.bootstrapping().renewalHandler(nodeServices.proposals());
        node.shutdownStack()
                .add(
                        "node port",
                        NodeServer.start(
                                node.config(),
                                memberLinks.tls(),
                                memberLinks.revocationCheck(),
                                nodeServices.replica(),
                                nodeServices.leadership(),
                                nodeServices.status(),
                                nodeServices.log(),
                                node.liveNumber(LimitsSettings.CHECKPOINT_BYTES_PER_SECOND),
                                MemberRpcs.services(nodeServices, renewals, quarantine, hashes),
                                node.tracing(),
                                node.clock(),
                                node.executor()));
        node.shutdownStack()
                .add(
                        "clock monitor",
                        ClockWatch.start(nodeServices.clocks(), nodeServices.replica(), nodeServices.leadership()));
        node.shutdownStack()
                .add(
                        "member certificate renewal",
                        MemberRenewal.start(
                                node.config(),
                                nodeServices.replica(),
                                memberLinks.directory()::members,
                                nodeServices.authorities(),
                                renewals,
                                memberLinks.channels(),
                                node.clock()));
    }

    /** Transfers the Raft leadership, so that a planned stop does not cost an election timeout. */
    private static void transferLeadership(NodeServices nodeServices) {
        if (nodeServices.replica().isLeader()
                && nodeServices.replica().membership().voters().size() > 1) {
            nodeServices.leadership().handOver(Deadline.inMs(NodeServices.LEADERSHIP_TRANSFER_TIMEOUT_MS));
        }
    }

    /** Stops serving and leading, and blocks until the other members have a majority without this corrupted node. */
    void quarantine(CorruptionException damage) throws InterruptedException {
        nodeServices.readiness().markCorrupted(damage);
        quarantine.awaitMajorityWithoutSelf(damage);
    }

    MetricRegistry metrics() {
        return metrics;
    }

    boolean isReady() {
        return nodeServices.readiness().isReady();
    }

    /**
     * Checks liveness.
     *
     * @throws RuntimeException if the state is unreadable, the disk is stalled, or the node leads but applies nothing
     */
    void requireAlive() {
        // Opening a snapshot throws if the state is unreadable.
        try (StoreSnapshot view = nodeServices.replica().snapshot()) {
            nodeServices.status().requireProgress();
        }
    }

    /** Stops the components in the reverse order of their start. Idempotent. */
    @Override
    public void close() {
        shutdownStack.close();
    }
}
