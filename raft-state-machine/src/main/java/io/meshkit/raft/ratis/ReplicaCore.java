package io.meshkit.raft.ratis;

import io.meshkit.api.internal.FutureFailures;
import io.meshkit.domain.LogPosition;
import io.meshkit.raft.AppliedRow;
import io.meshkit.raft.ApplyProgress;
import io.meshkit.raft.Member;
import io.meshkit.raft.RaftTls;
import io.meshkit.raft.ReplicaConfig;
import io.meshkit.raft.ReplicaDependencies;
import io.meshkit.raft.RevocationCheck;
import io.meshkit.raft.StartupException;
import io.meshkit.raft.election.LeaderStreams;
import io.meshkit.raft.health.DiskMonitor;
import io.meshkit.raft.health.LogReadFailures;
import io.meshkit.raft.identity.DataDirectory;
import io.meshkit.raft.identity.StaleDirectoryCheck;
import io.meshkit.raft.identity.VoteGate;
import io.meshkit.raft.log.FailedEntries;
import io.meshkit.raft.log.HighWaterMark;
import io.meshkit.raft.log.LogFiles;
import io.meshkit.storage.OrderedStore;
import io.meshkit.storage.Table;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.ExitUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the Ratis server of one member, and holds it together with the components that it depends on.
 *
 * <p>Startup locks the data directory, opens the store, repairs the Raft log, creates the state machine and the checks
 * on the Raft port, and finally starts Ratis. {@link QuorumReplica} builds the public operations on these components.
 *
 * @param openResources the resources to close, in reverse order of opening; they are also closed if startup fails
 */
record ReplicaCore(
        RaftServer server,
        ReplicaStateMachine stateMachine,
        LiveStore liveStore,
        ApplyProgress progress,
        ProposedEntries proposedEntries,
        LeaderSignal leaderSignal,
        LeaderStreams leaderStreams,
        CommitBroadcaster broadcaster,
        AcknowledgementTracker acknowledgements,
        StaleDirectoryCheck staleDirectoryCheck,
        ProgressWatch progressWatch,
        DiskMonitor diskMonitor,
        LogThread logThread,
        ExecutorService executor,
        Deque<AutoCloseable> openResources)
        implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaCore.class);

    static ReplicaCore start(
            ReplicaConfig config, ReplicaDependencies dependencies, TermVoteGuard.DirectorySync directorySync)
            throws StartupException {
        // By default Ratis ends the JVM when its port is in use; with this it throws.
        ExitUtils.disableSystemExit();
        Deque<AutoCloseable> openResources = new ArrayDeque<>();
        try {
            return start(config, dependencies, directorySync, openResources);
        } catch (StartupException e) {
            closeAll(openResources);
            throw e;
        } catch (IOException | RuntimeException e) {
            closeAll(openResources);
            throw startFailed(config, FutureFailures.unwrap(e));
        }
    }

    @Override
    public void close() {
        stateMachine.markClosing();
        closeAll(openResources);
    }

    private static ReplicaCore start(
            ReplicaConfig config,
            ReplicaDependencies dependencies,
            TermVoteGuard.DirectorySync directorySync,
            Deque<AutoCloseable> openResources)
            throws StartupException, IOException {
        requireReadableTls(config);
        requireFreePort(config);
        RaftProperties properties = RatisSettings.properties(config);
        DataDirectory dataDirectory = DataDirectory.open(config);
        openResources.push(dataDirectory);

        ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
        openResources.push(executor::shutdown);
        List<Table> tables = AppliedRow.addTableTo(dependencies.state().tables());
        StoreDirectories directories = new StoreDirectories(config.storeDirectory());
        OrderedStore store = dependencies.storeOpener().open(directories.recover(), tables);
        LiveStore liveStore = new LiveStore(store);
        openResources.push(liveStore);
        Optional<String> versionError = dependencies.state().checkStoreVersion(store);
        if (versionError.isPresent()) {
            throw new StartupException(versionError.get(), "The data directory is unchanged. Upgrade this node.");
        }
        dataDirectory.recordFeatureLevel(dependencies.state().featureLevel(store));
        LogPosition applied = AppliedRow.read(store);
        Path logDirectory = LogFiles.directory(config);
        LogFiles.repair(
                logDirectory, directories.liveDirectory(), applied, HighWaterMark.readIndex(config.directory()));
        HighWaterMark highWaterMark = HighWaterMark.open(config.directory());
        openResources.push(highWaterMark);
        ConfigurationRow.restore(store, applied, logDirectory);

        ApplyProgress progress = new ApplyProgress(applied, dependencies.state().revision(store), executor);
        ProposedEntries proposedEntries = new ProposedEntries();
        LeaderSignal leaderSignal = new LeaderSignal(executor);
        LeaderStreams leaderStreams = new LeaderStreams();
        TermVoteGuard termVoteGuard =
                new TermVoteGuard(directorySync, highWaterMark::recordTermAndVote, dependencies.fatalHandler());
        VoteGate voteGate = new VoteGate(config.self(), dataDirectory.isRejoining(), System::nanoTime);
        // Detects a start on an old copy of the data directory, and then keeps this member from voting.
        StaleDirectoryCheck staleDirectoryCheck =
                new StaleDirectoryCheck(dataDirectory, voteGate, progress, dependencies.fatalHandler());
        SnapshotInstaller installer =
                new SnapshotInstaller(directories, dependencies.storeOpener(), tables, dependencies.peerRpc());
        DiskMonitor diskMonitor = new DiskMonitor(
                config, dependencies.peerRpc(), () -> progress.applied().index());
        openResources.push(diskMonitor);
        ReplicaStateMachine stateMachine = new ReplicaStateMachine(
                config,
                dependencies,
                dataDirectory,
                FailedEntries.open(config.directory()),
                highWaterMark,
                liveStore,
                progress,
                installer,
                proposedEntries,
                termVoteGuard,
                voteGate,
                leaderSignal,
                diskMonitor,
                executor);
        // Restarts a follower that stops applying entries, unless it is fetching a snapshot or its disk has stalled.
        ProgressWatch progressWatch = new ProgressWatch(
                progress,
                () -> installer.isFetching() || diskMonitor.status().isStalled(),
                dependencies.fatalHandler()::restart);
        RaftPort port = new RaftPort(
                termVoteGuard, voteGate, leaderStreams, diskMonitor, progressWatch::onAppend, revocationCheck(config));
        CommitBroadcaster broadcaster = new CommitBroadcaster();
        AcknowledgementTracker acknowledgements =
                new AcknowledgementTracker(staleDirectoryCheck, progress, broadcaster);
        LogThread logThread = new LogThread(config.self());
        openResources.push(logThread);
        LogReadFailures readFailures = new LogReadFailures(config, dependencies.fatalHandler());
        RaftTransport transport = new RaftTransport(
                config, port, termVoteGuard, broadcaster, acknowledgements, readFailures, logThread, executor);
        // A member that rejoins after data loss starts like a new one: with no group, until a leader adds it.
        RaftServer server = RaftServer.newBuilder()
                .setServerId(RatisSettings.peerId(config.self()))
                .setGroup(RatisSettings.group(config.withJoining(config.joining() || dataDirectory.isRejoining())))
                .setStateMachine(stateMachine)
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setProperties(properties)
                .setParameters(ReplicaRpcType.parameters(transport))
                .build();
        openResources.push(() -> {
            stateMachine.markClosing();
            server.close();
        });
        server.start();
        return new ReplicaCore(
                server,
                stateMachine,
                liveStore,
                progress,
                proposedEntries,
                leaderSignal,
                leaderStreams,
                broadcaster,
                acknowledgements,
                staleDirectoryCheck,
                progressWatch,
                diskMonitor,
                logThread,
                executor,
                openResources);
    }

    private static Optional<RevocationCheck> revocationCheck(ReplicaConfig config) {
        return config.tls().flatMap(RaftTls::reloadable).map(RaftTls.Reloadable::revocationCheck);
    }

    /**
     * Checks the Raft port before the data directory is initialized. Ratis would notice a conflict only at the end of
     * startup.
     */
    private static void requireFreePort(ReplicaConfig config) throws StartupException {
        Member self = config.selfMember();
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(config.bindHost(), self.port()));
        } catch (IOException | IllegalArgumentException e) {
            throw new StartupException(
                    "the Raft port " + config.selfMember().port() + " on " + config.bindHost() + " cannot be bound: "
                            + e.getMessage(),
                    "Stop the process that uses the port, and check that listen.host is an address of this machine. The"
                            + " port is set by listen.raft-port, and must match the entry in members.",
                    e);
        }
    }

    private static void requireReadableTls(ReplicaConfig config) throws StartupException {
        if (config.tls().isEmpty()) {
            LOG.warn(
                    "The Raft port {} is not protected by TLS; Raft traffic is unencrypted and unauthenticated."
                            + " To protect it, set tls.raft.certificate, tls.raft.key and tls.raft.ca on"
                            + " every member",
                    config.selfMember().address());
            return;
        }
        RaftTls tls = config.tls().get();
        for (Path file : List.of(tls.certificateChain(), tls.privateKey(), tls.certificateAuthority())) {
            if (!Files.isReadable(file)) {
                throw new StartupException(
                        "the Raft TLS file " + file + " cannot be read",
                        "Check the file's permissions, and the paths in tls.raft.certificate, tls.raft.key and"
                                + " tls.raft.ca.");
            }
        }
    }

    private static void closeAll(Deque<AutoCloseable> openResources) {
        while (!openResources.isEmpty()) {
            try {
                openResources.pop().close();
            } catch (Exception e) {
                LOG.warn("Failed to close a Raft resource; continuing to shut down. No action is needed", e);
            }
        }
    }

    static StartupException startFailed(ReplicaConfig config, Throwable cause) {
        return new StartupException(
                "failed to start Raft with the data directory " + config.directory() + ": " + cause.getMessage(),
                "Check that this user can write to the directory, that its disk has space, and that the Raft port "
                        + config.selfMember().port() + " is free. The node's log has the full error.",
                cause);
    }
}
