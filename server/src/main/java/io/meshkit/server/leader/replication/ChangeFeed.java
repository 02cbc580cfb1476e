package io.meshkit.server.leader.replication;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.BlockingWatch;
import io.meshkit.client.WatchSettings;
import io.meshkit.client.WatchSignal;
import io.meshkit.domain.replication.CopyHandlers;
import io.meshkit.server.quorum.proposals.LeaderLog;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.lifecycle.BackgroundLoop;
import io.meshkit.server.runtime.telemetry.Redaction;
import io.meshkit.v1.ExchangeRegionStateResponse;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.RegionState;
import io.meshkit.v1.WatchOptions;
import io.meshkit.v1.WatchRequest;
import io.meshkit.v1.WatchResponse;
import io.meshkit.v1.WatchStart;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The background thread with which the Raft leader of a follower region replicates another region, the source. It
 * watches the source through the public API, and proposes each change to the local log. Its position, the sequence
 * number of the last replicated change, is part of the local Raft state, and after any failure it restarts from there.
 * If the source cannot resume from that position, it runs a {@link Backfill}, a full copy of all records.
 */
final class ChangeFeed implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeFeed.class);
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(250);
    private static final long RETRY_MS_MIN = 50;
    private static final long RETRY_MS_MAX = 2_000;
    /**
     * If this region is behind and the stream is silent for this long, the source node is assumed to be partitioned,
     * and the stream is reopened.
     */
    private static final long STALLED_MS = 2_000;

    private final RegionView regions;
    private final RegionLink source;
    private final LeaderLog log;
    private final Path directory;
    private final ReplicationMetrics metrics;
    private final BackgroundLoop loop;
    private volatile boolean applyingBackfill;
    private volatile long retryMs = RETRY_MS_MIN;
    /** Whether the next revision is too large for a log entry, which requires a backfill. */
    private boolean needsBackfill;

    ChangeFeed(RegionView regions, RegionLink source, LeaderLog log, Path directory, ReplicationMetrics metrics) {
        this.regions = regions;
        this.source = source;
        this.log = log;
        this.directory = directory;
        this.metrics = metrics;
        this.loop = new BackgroundLoop("feed-" + source.region().getName(), this::step);
    }

    ChangeFeed start() {
        loop.start();
        return this;
    }

    RegionLink source() {
        return source;
    }

    /** Returns true if a backfill has been downloaded completely, and does not need the source to finish. */
    boolean isApplyingBackfill() {
        return applyingBackfill;
    }

    private void step() throws InterruptedException {
        try {
            replicateOnce();
            needsBackfill = false;
        } catch (RuntimeException | IOException e) {
            needsBackfill = e instanceof RegistryException refusal && refusal.code() == ErrorCode.LIMIT_EXCEEDED;
            recordFailure(e);
        }
        Thread.sleep(retryMs);
    }

    private void recordFailure(Exception e) {
        if (loop.isClosed()) {
            return;
        }
        metrics.failures().inc();
        String problem =
                "failed to replicate changes from region " + source.region().getName() + ": " + RegionLink.describe(e);
        if (retryMs < RETRY_MS_MAX) {
            LOG.warn(
                    "Failed to replicate changes from region {}; will retry: {}. This region's copy falls"
                            + " behind meanwhile. If this persists, run: omnirelay mesh replication status",
                    source.region().getName(),
                    Redaction.describe(e));
        }
        regions.setFeedProblem(problem);
        retryMs = Math.min(RETRY_MS_MAX, retryMs * 2);
    }

    /** Replicates from the source until the stream ends, or runs one backfill. */
    private void replicateOnce() throws InterruptedException, IOException {
        RegionState localState = regions.localState();
        if (localState.getRole() != RegionRole.REGION_ROLE_FOLLOWER
                && localState.getRole() != RegionRole.REGION_ROLE_BACKFILLING) {
            return;
        }
        // Send this region's position. The response has the source's state, and the revision from which to resume, if
        // that is possible.
        ExchangeRegionStateResponse remote = source.exchange(localState);
        requireCompatible(localState, remote.getState());
        WatchRequest.Builder request = WatchRequest.newBuilder()
                .setReplicated(localState.getReplication().getScope());
        WatchOptions.Builder options =
                request.getWatchBuilder().setQuorumId(source.region().getQuorumId());
        if (remote.getFollowFromRevision() > 0 && !needsBackfill) {
            options.setStart(WatchStart.WATCH_START_REVISION).setFromRevision(remote.getFollowFromRevision());
            streamChanges(request.build());
        } else {
            options.setStart(WatchStart.WATCH_START_INITIAL_STATE).setUntilSynced(true);
            backfill(request.build());
        }
    }

    private static void requireCompatible(RegionState localState, RegionState remote) {
        if (remote.getFeatureLevel() > localState.getFeatureLevel()) {
            throw RegistryException.precondition(
                    "cannot replicate: the source region is at feature level " + remote.getFeatureLevel()
                            + ", but this region is at level " + localState.getFeatureLevel(),
                    "Upgrade this region's members, then run in this region: omnirelay quorum upgrade finalize");
        }
        if (remote.getPosition().getSequence() < localState.getPosition().getSequence()) {
            throw RegistryException.precondition(
                    "cannot replicate: the source region has fewer changes than this region (sequence number "
                            + remote.getPosition().getSequence() + " there, "
                            + localState.getPosition().getSequence() + " here)",
                    "If the source has lost data, block its writes by running omnirelay mesh replication fence there."
                            + " Then fail over to this region: see \"Emergency failover\" in"
                            + " docs/operations/regions.md");
        }
    }

    private void streamChanges(WatchRequest request) throws InterruptedException {
        // Keeps several proposals in flight at once.
        ProposalWindow window = new ProposalWindow(log);
        try (BlockingWatch watch = watch(request)) {
            Deadline stallDeadline = Deadline.inMs(STALLED_MS);
            while (!loop.isClosed()) {
                long bytesBefore = watch.bytesReceived();
                WatchSignal signal = watch.next(POLL_TIMEOUT);
                window.throwIfFailed();
                if (signal instanceof WatchSignal.Received(WatchResponse message) && message.hasChange()) {
                    int records = message.getChange().getEventsCount();
                    window.propose(CopyHandlers.replayCommand(message.getChange()), () -> recordProgress(records));
                    stallDeadline = Deadline.inMs(STALLED_MS);
                    continue;
                }
                RegionState localState = regions.localState();
                if (localState.getRole() != RegionRole.REGION_ROLE_FOLLOWER || watch.hasEnded()) {
                    return;
                }
                if (localState.getPosition().getSequence()
                        >= source.lastResult().status().getState().getPosition().getSequence()) {
                    recordProgress(0);
                    stallDeadline = Deadline.inMs(STALLED_MS);
                } else if (signal == null && watch.bytesReceived() > bytesBefore) {
                    // A large change is arriving over a slow link.
                    stallDeadline = Deadline.inMs(STALLED_MS);
                } else if (stallDeadline.passed()) {
                    return;
                }
            }
        } finally {
            window.drain();
        }
    }

    private void backfill(WatchRequest request) throws InterruptedException, IOException {
        LOG.info("Copying all records of region {}", source.region().getName());
        try (Backfill backfill = new Backfill(directory)) {
            try (BlockingWatch watch = watch(request)) {
                backfill.fetch(watch);
            }
            applyingBackfill = true;
            backfill.apply(log, this::recordProgress);
            metrics.backfills().inc();
        } finally {
            applyingBackfill = false;
        }
    }

    private BlockingWatch watch(WatchRequest request) {
        return source.client().blockingWatch(request, WatchSettings.DEFAULT.withResync(false));
    }

    private void recordProgress(int records) {
        metrics.records().inc(records);
        retryMs = RETRY_MS_MIN;
        regions.setFeedProblem("");
    }

    @Override
    public void close() {
        loop.close();
    }
}
