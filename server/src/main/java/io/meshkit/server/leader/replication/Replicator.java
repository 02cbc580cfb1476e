package io.meshkit.server.leader.replication;

import com.codahale.metrics.MetricRegistry;
import com.google.protobuf.Message;
import io.meshkit.api.RegistryException;
import io.meshkit.api.RequestIds;
import io.meshkit.domain.Commands;
import io.meshkit.domain.replication.CredentialCopies;
import io.meshkit.domain.replication.RegionStates;
import io.meshkit.domain.replication.RegionSteps;
import io.meshkit.server.quorum.proposals.LeaderLog;
import io.meshkit.server.quorum.proposals.ReadBarrier;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.v1.AdvanceFailoverRequest;
import io.meshkit.v1.Command;
import io.meshkit.v1.DropCredentialCopiesRequest;
import io.meshkit.v1.FinishRegionRecoveryRequest;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.RegionRow;
import io.meshkit.v1.RegionState;
import io.meshkit.v1.RegionStatus;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The control loop of replication between regions, each of which is a separate Raft cluster. On every node it maintains
 * a link (a client connection that polls the status) to each other region. On the Raft leader it also proposes the next
 * step of a failover, and runs the feeds: background tasks that copy record changes from one region, and shared
 * credentials from all others. All progress is in the replicated state, so a new leader can continue from any step.
 */
public final class Replicator implements AutoCloseable {
    static final long PROPOSAL_TIMEOUT_MS = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(Replicator.class);
    private static final String PRINCIPAL = "meshkit:replication";
    private static final long POLL_MS = 200;
    /** The loop's wait while replication is not configured. Configuring it wakes the loop early. */
    private static final long IDLE_MS = 60_000;

    private static final long BARRIER_TIMEOUT_MS = 1_000;

    private final RegionView regions;
    private final LeaderLog log;
    private final ReadBarrier barrier;
    private final Path directory;
    private final ReplicationMetrics metrics;
    private final Thread thread;
    private final Runnable updateTrust;
    private final Map<RegionLink, CredentialFeed> credentialFeeds = new HashMap<>();
    private volatile boolean closed;
    private @Nullable ChangeFeed changeFeed;
    private @Nullable PurgeFeed purgeFeed;

    /**
     * Creates the loop without starting it.
     *
     * @param directory where a backfill (a full copy of another region's records) stores its temporary file
     * @param updateTrust reloads the stored workload CAs into the client ports' TLS trust; called on every node
     */
    public Replicator(
            RegionView regions,
            LeaderLog log,
            ReadBarrier barrier,
            Path directory,
            MetricRegistry registry,
            Runnable updateTrust) {
        this.updateTrust = updateTrust;
        this.regions = regions;
        this.log = log;
        this.barrier = barrier;
        this.directory = directory;
        this.metrics = new ReplicationMetrics(registry, regions, log.replica());
        this.thread = Thread.ofPlatform().name("replicator").daemon().unstarted(this::run);
    }

    public Replicator start() {
        thread.start();
        return this;
    }

    static Command command(Message request) {
        return Commands.withRequestId(Commands.wrapAsSystem(request, PRINCIPAL), RequestIds.next("replication"));
    }

    static void propose(LeaderLog log, Message request) {
        Waits.awaitAccepted(
                log.replica().propose(command(request), PROPOSAL_TIMEOUT_MS), Deadline.inMs(PROPOSAL_TIMEOUT_MS));
    }

    private void run() {
        try {
            while (!closed) {
                // Waits for the returned time, or until the loop is woken.
                regions.awaitSignal(reconcile());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            stopFeeds();
            regions.links().forEach(RegionLink::close);
        }
    }

    /** Runs one iteration, and returns the longest time to wait before the next, in ms. */
    private long reconcile() {
        try {
            regions.syncLinks();
            metrics.updateRegionSeries();
            // Once after start-up, catch up with the Raft leader, because the local store may show an outdated region
            // role.
            regions.catchUp(() -> barrier.confirm(Deadline.inMs(BARRIER_TIMEOUT_MS)));
            // The region name is empty unless replication is configured.
            boolean isReplicationConfigured = !regions.name().isEmpty();
            if (isReplicationConfigured && log.replica().isLeader()) {
                purgeFeed = purgeFeed == null ? new PurgeFeed(regions, log).start() : purgeFeed;
                runLeaderStep();
                shareCredentials();
                finishRecovery();
            } else {
                stopFeeds();
            }
            if (isReplicationConfigured) {
                updateTrust.run();
            }
            return isReplicationConfigured ? POLL_MS : IDLE_MS;
        } catch (RegistryException e) {
            LOG.debug("Failed to replicate; will retry", e);
        } catch (RuntimeException e) {
            if (!closed) {
                LOG.error(
                        "Replication between regions failed; will retry. This region may fall behind, and"
                                + " a change of the primary may be delayed. If this persists, run: omnirelay mesh"
                                + " replication status",
                        e);
            }
        }
        return POLL_MS;
    }

    /**
     * Proposes the next state change of this region, if one is due. Otherwise points the change feed at the primary or,
     * if that is unreachable, at the most advanced follower.
     */
    private void runLeaderStep() {
        RegionState localState = regions.localState();
        List<RegionStatus> remoteStatuses =
                regions.links().stream().map(link -> link.lastResult().status()).toList();
        Message step = RegionSteps.nextCommand(localState, regions.newestTopology(), remoteStatuses, regions.nowMs());
        if (step != null) {
            propose(log, step);
            LOG.info(
                    "Region {}: {}",
                    localState.getRegion(),
                    step instanceof AdvanceFailoverRequest advance
                            ? advance.getStep()
                            : Commands.options(step).getReason());
        } else if (changeFeed == null || !changeFeed.isApplyingBackfill()) {
            switchFeedTo(RegionSteps.chooseSource(localState, regions.newestTopology(), remoteStatuses)
                    .flatMap(regions::link)
                    .orElse(null));
        }
    }

    /** Copies the other regions' credentials if sharing is on, and deletes the copies if it is off. */
    private void shareCredentials() {
        boolean areShared;
        boolean hasCopies;
        try (StoreSnapshot view = log.replica().snapshot()) {
            areShared = CredentialCopies.areShared(view);
            hasCopies = CredentialCopies.mayHaveCopies(view);
        }
        copyCredentialsFrom(areShared ? regions.links() : List.of());
        if (!areShared && hasCopies) {
            propose(log, DropCredentialCopiesRequest.getDefaultInstance());
            regions.wakeReplicator();
        }
    }

    /** Lets a recovered region serve clients, once it has the primary's records and revocations. */
    private void finishRecovery() {
        try (StoreSnapshot view = log.replica().snapshot()) {
            RegionRow row = RegionStates.row(view);
            if (!row.getRecovering() || !RegionStates.hasConsistentCopy(row.getRole())) {
                return;
            }
            // A region that an operator has promoted meanwhile has no primary to wait for.
            if (row.getRole() == RegionRole.REGION_ROLE_FOLLOWER && !hasCurrentCredentials(view)) {
                return;
            }
        }
        updateTrust.run();
        propose(log, FinishRegionRecoveryRequest.getDefaultInstance());
        LOG.info("Region {} has finished its recovery, and serves clients again", regions.name());
    }

    private boolean hasCurrentCredentials(StoreSnapshot view) {
        if (!CredentialCopies.areShared(view)) {
            return !CredentialCopies.mayHaveCopies(view);
        }
        return regions.link(regions.newestTopology().primary())
                .map(credentialFeeds::get)
                .filter(CredentialFeed::hasCopiedAll)
                .isPresent();
    }

    /** Runs one credential feed for each source, and stops all others. Publishes the first problem that a feed has. */
    private void copyCredentialsFrom(List<RegionLink> sources) {
        for (RegionLink link : List.copyOf(credentialFeeds.keySet())) {
            if (!sources.contains(link)) {
                Objects.requireNonNull(credentialFeeds.remove(link)).close();
            }
        }
        String problem = "";
        for (RegionLink source : sources) {
            CredentialFeed credentialFeed =
                    credentialFeeds.computeIfAbsent(source, link -> new CredentialFeed(regions, link, log).start());
            problem = problem.isEmpty() ? credentialFeed.problem() : problem;
        }
        regions.setCredentialProblem(problem);
    }

    private void stopFeeds() {
        switchFeedTo(null);
        copyCredentialsFrom(List.of());
        if (purgeFeed != null) {
            purgeFeed.close();
            purgeFeed = null;
        }
    }

    /** Makes the change feed copy from the source, or stops it if the source is null. */
    private void switchFeedTo(@Nullable RegionLink source) {
        if (changeFeed != null && !changeFeed.source().equals(source)) {
            changeFeed.close();
            changeFeed = null;
            regions.setFeedProblem("");
        }
        if (changeFeed == null && source != null) {
            changeFeed = new ChangeFeed(regions, source, log, directory, metrics).start();
        }
    }

    @Override
    public void close() throws InterruptedException {
        closed = true;
        thread.interrupt();
        thread.join(PROPOSAL_TIMEOUT_MS);
    }
}
