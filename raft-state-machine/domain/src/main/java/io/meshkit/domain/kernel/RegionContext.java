package io.meshkit.domain.kernel;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ChangeOrigin;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.Failover;
import io.meshkit.v1.FailoverStep;
import io.meshkit.v1.MeshCounters;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.RegionRow;
import io.meshkit.v1.ReplicationPosition;
import io.meshkit.v1.SettleLeasesRequest;
import io.meshkit.v1.TransactRequest;
import org.jspecify.annotations.Nullable;

/**
 * Applies the rules of cross-region replication to one command. Each region is a separate quorum; only the primary may
 * change replicated records, and follower regions copy its changes.
 *
 * <p>This class rejects such writes outside the primary, during a failover, or while an operator has blocked ("fenced")
 * them. It gives each replicated change a position in the replication stream, and updates this region's role and
 * counters on a failover. Every record that a command targets passes through {@link #touch}, so handlers need not
 * consider regions. Not thread-safe.
 */
public final class RegionContext {
    static final long RETRY_DELAY_MS = 100;

    /** A primary needs hours at its highest rate to count this far, so a forced failover rarely loses as much. */
    private static final long UNREPLICATED_NUMBERS_MAX = 10_000_000_000L;

    private final StoreView view;
    private final StateCounters counters;
    private boolean touchesReplicated;
    private boolean touchesLocal;
    private boolean roleCheckSkipped;
    private int replicatedChangeCount;
    private @Nullable ChangeOrigin replayedOrigin;

    RegionContext(StoreView view, StateCounters counters) {
        this.view = view;
        this.counters = counters;
    }

    /** Returns this region's replication state, whose name is empty if the quorum is not replicated. */
    public RegionRow row() {
        return counters.region;
    }

    public void row(RegionRow.Builder row) {
        counters.region = row.build();
    }

    public boolean isReplicated() {
        return !row().getName().isEmpty();
    }

    public boolean isRecordReplicated(RecordRef<?> ref) {
        return isReplicated() && ref.kind().isReplicated(row().getScope(), ref.name());
    }

    /**
     * Exempts the command from {@link #checkMayServe}. Used by the replication RPCs, which check the region's role
     * themselves.
     */
    public void skipRoleCheck() {
        roleCheckSkipped = true;
    }

    /** Records that the command targets the record, whether or not it changes it. */
    void touch(RecordRef<?> ref) {
        if (isRecordReplicated(ref)) {
            touchesReplicated = true;
        } else {
            touchesLocal = true;
        }
    }

    void onRecordChanged(RecordRef<?> ref) {
        touch(ref);
        if (isPrimaryFor(ref)) {
            replicatedChangeCount++;
        }
    }

    /** Returns true if the record is replicated and this region is the primary. */
    boolean isPrimaryFor(RecordRef<?> ref) {
        return row().getRole() == RegionRole.REGION_ROLE_PRIMARY && isRecordReplicated(ref);
    }

    /**
     * Returns an error if this region must not serve the command, or null. A follower region rejects every command on a
     * replicated record, because even a NOT_FOUND from its copy could be stale.
     */
    @Nullable
    ErrorDetail checkMayServe(Message command) {
        if (!touchesReplicated || roleCheckSkipped) {
            return null;
        }
        if (touchesLocal && command instanceof TransactRequest) {
            return Errors.precondition(
                    "the transaction includes both replicated records and records that are local to this region",
                    "Use one transaction for the replicated records, and another for the local ones.");
        }
        ErrorDetail error = checkMayWrite();
        // Leases must expire even while writes are fenced, or a dead client would keep what its lease holds.
        return error != null || !row().getFenced() || command instanceof SettleLeasesRequest
                ? error
                : Errors.precondition(
                        "an operator has fenced (blocked) writes in region " + row().getName(),
                        "To see who did so and why, run 'omnirelay mesh audit list --rpc FenceWrites'. To allow writes"
                                + " again, run: omnirelay mesh replication unfence");
    }

    /** Returns an error if this region may not change replicated records now, otherwise null. */
    public @Nullable ErrorDetail checkMayWrite() {
        if (row().getRecovering()) {
            return Topology.recoveringError(row().getName());
        }
        if (row().getWritesStopped()) {
            Failover failover = Topology.of(view).record().getFailover();
            return RegistryException.detail(
                            ErrorCode.NO_QUORUM,
                            "writes are paused for the failover from " + failover.getFrom() + " to " + failover.getTo(),
                            "Retry shortly. To see the progress, run: omnirelay mesh replication status")
                    .setRetryDelay(Times.duration(RETRY_DELAY_MS))
                    .build();
        }
        return row().getRole() == RegionRole.REGION_ROLE_PRIMARY
                ? null
                : Topology.of(view).redirectError(row().getName());
    }

    /**
     * Updates this region's role, epoch and write blocks from the replication record. Call it after the last change.
     */
    public void updateFromTopology(Topology topology) {
        RegionRow.Builder updatedRow = row().toBuilder()
                .setEpoch(topology.epoch())
                .setFenced(topology.record().getFenced());
        boolean hasCompleteCopy = updatedRow.getRole() == RegionRole.REGION_ROLE_PRIMARY
                || updatedRow.getRole() == RegionRole.REGION_ROLE_FOLLOWER;
        if (hasCompleteCopy) {
            updatedRow.setRole(
                    topology.primary().equals(updatedRow.getName())
                            ? RegionRole.REGION_ROLE_PRIMARY
                            : RegionRole.REGION_ROLE_FOLLOWER);
        }
        row(updatedRow.setWritesStopped(hasCompleteCopy
                && topology.record().getFailover().getStep() == FailoverStep.FAILOVER_STEP_WRITES_STOPPED));
    }

    /** Marks the command as the replay of a revision from another region. */
    public void markReplayed(ChangeOrigin origin) {
        replayedOrigin = origin;
        advanceTo(origin);
    }

    /** Advances the replication position and the counters to those after the given change. */
    public void advanceTo(ChangeOrigin origin) {
        row(row().toBuilder().setPosition(origin.getAfter()));
        raiseCounters(origin.getCounters());
    }

    public void raiseCounters(MeshCounters remoteCounters) {
        counters.lastModRevision = Math.max(counters.lastModRevision, remoteCounters.getModRevision());
        counters.lastGrant = Math.max(counters.lastGrant, remoteCounters.getGrant());
        counters.failoverEpoch = Math.max(counters.failoverEpoch, remoteCounters.getFailoverEpoch());
    }

    /** Returns the counters that all regions share: the last record revision, lease id ("grant") and failover epoch. */
    public MeshCounters meshCounters() {
        return MeshCounters.newBuilder()
                .setModRevision(counters.lastModRevision)
                .setGrant(counters.lastGrant)
                .setFailoverEpoch(counters.failoverEpoch)
                .build();
    }

    /**
     * Raises the counters above all etags, lease ids, fencing tokens and shard epochs of the former primary.
     *
     * @param forced true in a forced failover, where the former primary may have issued numbers that were not
     *     replicated
     */
    public void raiseCountersForPromotion(boolean forced) {
        if (forced && counters.featureLevel >= FeatureLevel.RECOVERY) {
            // The floor is the current time in microseconds. Each region adds its own fraction of a millisecond, so
            // that two regions promoted by force in the same millisecond start at different numbers.
            long floor = FencingFloor.compute(counters);
            long marginPerRegion = FencingFloor.MICROS_PER_MS / Topology.ID_STRIDE;
            if (counters.featureLevel >= FeatureLevel.REGION_RECOVERY
                    && FencingFloor.isAheadOfClock(floor, counters.timeMs)) {
                // The clock is no bound on what the former primary has issued since its last replicated change.
                marginPerRegion = UNREPLICATED_NUMBERS_MAX;
            }
            raiseCountersTo(floor + row().getNumber() * marginPerRegion);
        } else if (forced) {
            // Before feature level RECOVERY, the counters jump by a fixed amount instead. The multiple depends on the
            // region, so that regions promoted at the same time get different ranges.
            counters.lastModRevision = Topology.nextIdForRegion(
                            counters.lastModRevision / Restoration.LEGACY_COUNTER_JUMP, row().getNumber())
                    * Restoration.LEGACY_COUNTER_JUMP;
            counters.lastGrant += Restoration.LEGACY_COUNTER_JUMP;
        }
        // New shard epochs start above epochBase. Each earlier epoch used up a revision, so none exceeds the last
        // revision.
        counters.epochBase = Math.max(counters.epochBase, counters.lastModRevision);
    }

    /** Moves the counters past the numbers that another quorum has issued. Returns false if they already are. */
    public boolean raiseCountersAbove(long highestIssued) {
        if (highestIssued <= FencingFloor.issuesAbove(counters.issuedCounters())) {
            return false;
        }
        // The clock also covers the numbers that the other quorum has issued since it reported its highest one.
        raiseCountersTo(Math.max(FencingFloor.compute(counters), highestIssued));
        return true;
    }

    private void raiseCountersTo(long floor) {
        counters.raiseFencingCounters(floor);
        counters.lastModRevision = floor;
    }

    /**
     * Records how far this quorum has counted without the primary. The region keeps reporting that number, so that
     * every later primary continues above it.
     */
    public void recordHighestIssued() {
        if (counters.featureLevel >= FeatureLevel.REGION_RECOVERY) {
            row(row().toBuilder().setHighestIssued(FencingFloor.highestIssued(counters.issuedCounters())));
        }
    }

    /**
     * Skips a sequence number, so that the other regions cannot replay from here and must copy all records again.
     *
     * @param revision the first revision from which they can replay changes again
     */
    public void requireBackfill(long revision) {
        ReplicationPosition position = row().getPosition();
        row(row().toBuilder()
                .setBaseRevision(revision)
                .setPosition(position.toBuilder().setSequence(position.getSequence() + 1)));
    }

    /** Moves the position past the command's changes; returns their origin, or null if none is replicated. */
    @Nullable
    ChangeOrigin commit(long revision, long modRevision) {
        if (replayedOrigin != null) {
            return replayedOrigin;
        }
        // lastModRevision stays 0 until the first replicated change.
        if (replicatedChangeCount > 0 || counters.lastModRevision > 0) {
            counters.lastModRevision = modRevision;
        }
        if (replicatedChangeCount == 0) {
            return null;
        }
        ReplicationPosition before = row().getPosition();
        ReplicationPosition after = ReplicationPosition.newBuilder()
                .setEpoch(row().getEpoch())
                .setSequence(before.getSequence() + replicatedChangeCount)
                .build();
        row(row().toBuilder().setPosition(after));
        return ChangeOrigin.newBuilder()
                .setRegion(row().getName())
                .setRevision(revision)
                .setBefore(before)
                .setAfter(after)
                .setCounters(meshCounters())
                .build();
    }
}
