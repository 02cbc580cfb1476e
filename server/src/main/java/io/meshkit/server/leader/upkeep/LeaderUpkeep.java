package io.meshkit.server.leader.upkeep;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.meshkit.api.RegistryException;
import io.meshkit.api.RequestIds;
import io.meshkit.domain.Commands;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.policies.ExpiredApprovals;
import io.meshkit.domain.rows.PositionTokens;
import io.meshkit.domain.shards.ShardLabelIndex;
import io.meshkit.domain.time.DeadlineCorrector;
import io.meshkit.domain.usage.RecordAccounts;
import io.meshkit.domain.usage.StorageLimits;
import io.meshkit.raft.Replica;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.server.runtime.clock.CheckedClock;
import io.meshkit.server.runtime.clock.Pause;
import io.meshkit.server.runtime.lifecycle.BackgroundLoop;
import io.meshkit.server.security.access.RestoreFile;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.Binding;
import io.meshkit.v1.ChargeRecordsRequest;
import io.meshkit.v1.CompactJournalRequest;
import io.meshkit.v1.ForgetExpiredRequest;
import io.meshkit.v1.IndexShardLabelsRequest;
import io.meshkit.v1.InstallQuorumKeyRequest;
import io.meshkit.v1.MoveDeadlinesRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.RaiseFeatureLevelRequest;
import io.meshkit.v1.RemoveUnusedRecordsRequest;
import io.meshkit.v1.SeedAccessRequest;
import io.meshkit.v1.SetPeerLimitRequest;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The background thread that performs periodic maintenance while this node is the Raft leader. It initializes a new
 * quorum (feature level, signing key, and the first access records), and applies the file with which an operator
 * regains admin access. It also sets the limit on peers, compacts the journal (the change history), builds the shard
 * label index, adjusts stored deadlines after an administrator has set the registry's clock back, and removes expired
 * approvals, long-departed peers and unused records. It proposes the steps of releases and purges of config documents too.
 *
 * <p>It proposes at most one command at a time, so that it never crowds out clients' mutations.
 */
public final class LeaderUpkeep implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderUpkeep.class);
    private static final String PRINCIPAL = "meshkit:upkeep";
    private static final long PROPOSAL_TIMEOUT_MS = 5_000;

    /** A margin, because approvals expire by the Raft log's timestamps, which may be behind this node's clock. */
    private static final long CLOCK_SLACK_MS = 1_000;

    /**
     * The interval until the signing key and the first access records exist. It is short because readiness waits for
     * them.
     */
    private static final long INITIALIZATION_INTERVAL_MS = 20;

    private final Replica replica;
    private final String clusterId;
    private final Supplier<JournalRetention> retention;
    private final Supplier<PeerRetention> peerRetention;
    private final LongSupplier peersMax;
    private final Supplier<StorageLimits> storageLimits;
    private final SeedAccessRequest seed;
    private final RestoreFile accessRestoreFile;
    private final Function<StoreView, @Nullable Message> configTasks;
    private final LongSupplier intervalMs;
    private final CheckedClock clock;
    private final String version;
    private final UnusedRecordSweep unusedRecords = new UnusedRecordSweep();
    private final SecureRandom random = new SecureRandom();
    private final BackgroundLoop loop = new BackgroundLoop("leader-upkeep", this::step);
    private boolean initialized;
    private long caughtUpTerm = -1;

    /**
     * Creates the loop without starting it.
     *
     * @param peersMax the setting {@code limits.peers-max}
     * @param seed the first access records of a new quorum; ignored if it has no role bindings
     * @param accessRestoreFile the file with which an operator regains admin access
     * @param configTasks returns the next step of a release or a purge of a config document, or null
     * @param intervalMs the time between two checks, > 0
     * @param version this node's software version
     */
    public LeaderUpkeep(
            Replica replica,
            String clusterId,
            Supplier<JournalRetention> retention,
            Supplier<PeerRetention> peerRetention,
            LongSupplier peersMax,
            Supplier<StorageLimits> storageLimits,
            SeedAccessRequest seed,
            RestoreFile accessRestoreFile,
            Function<StoreView, @Nullable Message> configTasks,
            LongSupplier intervalMs,
            CheckedClock clock,
            String version) {
        this.replica = replica;
        this.clusterId = clusterId;
        this.retention = retention;
        this.peerRetention = peerRetention;
        this.peersMax = peersMax;
        this.storageLimits = storageLimits;
        this.seed = seed;
        this.accessRestoreFile = accessRestoreFile;
        this.configTasks = configTasks;
        this.intervalMs = intervalMs;
        this.clock = clock;
        this.version = version;
    }

    public LeaderUpkeep start() {
        loop.start();
        return this;
    }

    private void step() throws InterruptedException {
        boolean hasMoreWork = false;
        try {
            if (replica.isLeader()) {
                catchUp();
                hasMoreWork = proposeNext();
            }
            initialized |= isInitialized();
        } catch (RegistryException e) {
            LOG.debug("Leader upkeep failed; will retry: {}", e.getMessage());
        } catch (RuntimeException e) {
            if (!loop.isClosed()) {
                LOG.error(
                        "A maintenance task of the leader, such as journal compaction, failed; will"
                                + " retry. Old history may use more disk space meanwhile. If this repeats, report it"
                                + " as a bug",
                        e);
            }
        }
        // Sleep for 1 ms if there is more work, and otherwise for the interval.
        Pause.sleep(clock, hasMoreWork ? () -> 1 : initialized ? intervalMs : () -> INITIALIZATION_INTERVAL_MS);
    }

    /** After a crash, a leader may still be replaying its log, and an empty store would pass for a new quorum. */
    private void catchUp() {
        long term = replica.currentTerm();
        if (caughtUpTerm != term) {
            Waits.await(replica.awaitCommitted(PROPOSAL_TIMEOUT_MS), Deadline.inMs(PROPOSAL_TIMEOUT_MS));
            caughtUpTerm = term;
        }
    }

    private boolean isInitialized() {
        return replica.read(view -> PositionTokens.hasKey(view, clusterId) && !needsSeed(view));
    }

    private boolean needsSeed(StoreView view) {
        return seed.getBindingsCount() > 0 && StateMeta.accessRevision(view) == 0;
    }

    /** Proposes the next command, if one is needed. Returns whether there may be more to do at once. */
    private boolean proposeNext() {
        Message nextRequest = nextRequest();
        if (nextRequest == null) {
            return false;
        }
        Waits.awaitAccepted(
                replica.propose(
                        Commands.withRequestId(
                                Commands.wrapAsSystem(nextRequest, PRINCIPAL), RequestIds.next("upkeep")),
                        PROPOSAL_TIMEOUT_MS),
                Deadline.inMs(PROPOSAL_TIMEOUT_MS));
        if (nextRequest instanceof SeedAccessRequest request && request.getRestore()) {
            LOG.warn(
                    "Restored admin access from this node's access restore file for: {}. If this was not"
                            + " intended, revoke that access and check who can write files on this host",
                    subjects(request));
            accessRestoreFile.remove();
        }
        LOG.debug("Applied {}", nextRequest.getDescriptorForType().getName());
        return true;
    }

    private static List<String> subjects(SeedAccessRequest request) {
        return request.getBindingsList().stream().map(Binding::getPrincipal).toList();
    }

    /** Returns the next maintenance request to propose, or null if none is needed. */
    private @Nullable Message nextRequest() {
        try (StoreSnapshot view = replica.snapshot()) {
            // The quorum is new if it has no key for signing page cursors yet.
            if (!PositionTokens.hasKey(view, clusterId)) {
                if (StateMeta.revision(view) == 0 && StateMeta.featureLevel(view) < FeatureLevel.NEWEST) {
                    // A new quorum has no members of an older release, so enable the newest feature level at once.
                    return RaiseFeatureLevelRequest.newBuilder()
                            .setLevel(FeatureLevel.NEWEST)
                            .setVersion(version)
                            .build();
                }
                byte[] key = new byte[PositionTokens.KEY_BYTES];
                random.nextBytes(key);
                return InstallQuorumKeyRequest.newBuilder()
                        .setKey(ByteString.copyFrom(key))
                        .setClusterId(clusterId)
                        .build();
            }
            if (needsSeed(view)) {
                return seed;
            }
            if (StateMeta.featureLevel(view) < FeatureLevel.OLDEST_SERVED) {
                return null;
            }
            Optional<SeedAccessRequest> restoreRequest = accessRestoreFile.read();
            if (restoreRequest.isPresent()) {
                return restoreRequest.get();
            }
            Message configStep = StateMeta.checkNotRestoring(view).isEmpty() ? configTasks.apply(view) : null;
            if (configStep != null) {
                return configStep;
            }
            if (DeadlineCorrector.needsStep(view)) {
                return MoveDeadlinesRequest.getDefaultInstance();
            }
            long limit = peersMax.getAsLong();
            if (limit > 0 && limit != StateMeta.limits(view).peersMax()) {
                return SetPeerLimitRequest.newBuilder()
                        .setOptions(MutationOptions.newBuilder().setReason("limits.peers-max is " + limit))
                        .setPeersMax(limit)
                        .build();
            }
            if (!storageLimits.get().equals(StorageLimits.read(view))) {
                return storageLimits.get().toRequest();
            }
            // settledMillis excludes recent forward jumps of the clock, so that a wrong clock deletes nothing.
            RemoveUnusedRecordsRequest unused = unusedRecords.next(view, clock.settledMillis());
            // These come before the compaction, which a busy journal needs all the time.
            if (unused != null) {
                return unused;
            }
            OptionalLong keepFrom = retention.get().keepFrom(view, clock.settledMillis());
            if (keepFrom.isPresent()) {
                return CompactJournalRequest.newBuilder()
                        .setKeepFromRevision(keepFrom.getAsLong())
                        .build();
            }
            if (ShardLabelIndex.needsStep(view)) {
                return IndexShardLabelsRequest.getDefaultInstance();
            }
            if (RecordAccounts.isRecounting(view)
                    && StateMeta.checkNotRestoring(view).isEmpty()) {
                return ChargeRecordsRequest.getDefaultInstance();
            }
            // Finally, remove expired approvals, or else a batch of peers that left long ago.
            return ExpiredApprovals.exist(view, clock.millis() - CLOCK_SLACK_MS)
                    ? ForgetExpiredRequest.getDefaultInstance()
                    : peerRetention
                            .get()
                            .nextRemovalRequest(view, clock.settledMillis())
                            .orElse(null);
        }
    }

    @Override
    public void close() throws InterruptedException {
        loop.closeAndWait(PROPOSAL_TIMEOUT_MS);
    }
}
