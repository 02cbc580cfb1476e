package io.meshkit.domain.replication;

import static io.meshkit.domain.clusters.ClusterKind.CLUSTER;
import static io.meshkit.domain.leadership.LeadershipKind.LEADERSHIP;
import static io.meshkit.domain.peers.PeerKind.PEER;
import static io.meshkit.domain.workers.WorkerKind.WORKER;

import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.FencingFloor;
import io.meshkit.domain.kernel.Journal;
import io.meshkit.domain.kernel.KindCatalog;
import io.meshkit.domain.kernel.LeaseRows;
import io.meshkit.domain.kernel.ReplicatedScope;
import io.meshkit.domain.kernel.StateRows;
import io.meshkit.domain.kernel.Topology;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.ChangeOrigin;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.ClusterState;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.LeaseRow;
import io.meshkit.v1.MeshCounters;
import io.meshkit.v1.Region;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.RegionRow;
import io.meshkit.v1.RegionState;
import io.meshkit.v1.RegistryCounters;
import io.meshkit.v1.ReplicationPosition;
import io.meshkit.v1.StateRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Read-only queries about this quorum's role in cross-region replication: whether it may change records, how far it has
 * replicated, and where another region can resume.
 *
 * <p>The primary region accepts writes, and followers copy them. A position is a failover epoch and a sequence number
 * that counts replicated record changes. A region is backfilling while it copies all records, and invalidated if it has
 * changes that a forced failover has discarded.
 */
public final class RegionStates {
    private static final KindCatalog KINDS_WITH_LEASES = new KindCatalog(List.of(PEER, LEADERSHIP, WORKER));

    private RegionStates() {}

    /** Returns this quorum's replication state, whose name is empty if it is not replicated. */
    public static RegionRow row(StoreView view) {
        return StateRows.read(view).getRegion();
    }

    /** Returns the part of the region's status that is stored; the serving node adds the rest. */
    public static RegionState.Builder storedStatus(StoreView view) {
        StateRow state = StateRows.read(view);
        RegionRow row = state.getRegion();
        RegionState.Builder status = RegionState.newBuilder().setFeatureLevel(FeatureLevel.of(state));
        RegistryCounters counters = StateRows.issuedCounters(view);
        status.setIssuesAbove(FencingFloor.issuesAbove(counters));
        return !state.hasRegion()
                ? status.setHighestIssued(FencingFloor.highestIssued(counters))
                : status.setRegion(row.getName())
                        .setRole(row.getRole())
                        .setReplication(Topology.of(view).record())
                        .setPosition(row.getPosition())
                        .setLostRecords(lostRecords(row))
                        .setRecovering(row.getRecovering())
                        .setHighestIssued(row.getHighestIssued());
    }

    public static ErrorDetail notReplicated() {
        return Errors.precondition(
                "cross-region replication is not set up on this quorum",
                "To set it up with this quorum as the primary, run: omnirelay mesh replication start REGION");
    }

    /**
     * Returns how many local record changes a forced failover discarded. The fence sequence is the last one that
     * survived.
     */
    static long lostRecords(RegionRow row) {
        return row.getRole() == RegionRole.REGION_ROLE_INVALIDATED
                ? row.getPosition().getSequence() - row.getFenceSequence()
                : 0;
    }

    /** Returns true if a region in that role has a consistent copy, which others may replicate from. */
    public static boolean hasConsistentCopy(RegionRole role) {
        return role == RegionRole.REGION_ROLE_PRIMARY || role == RegionRole.REGION_ROLE_FOLLOWER;
    }

    /** Returns the position and counters that belong to a full copy of the view's records. */
    public static Optional<ChangeOrigin> origin(StoreView view) {
        StateRow state = StateRows.read(view);
        RegionRow row = state.getRegion();
        return !hasConsistentCopy(row.getRole())
                ? Optional.empty()
                : Optional.of(ChangeOrigin.newBuilder()
                        .setRegion(row.getName())
                        .setRevision(state.getRevision())
                        .setAfter(row.getPosition())
                        .setCounters(MeshCounters.newBuilder()
                                .setModRevision(state.getLastModRevision())
                                .setGrant(state.getLastGrant())
                                .setFailoverEpoch(state.getFailoverEpoch()))
                        .build());
    }

    /**
     * Returns the oldest change after the sequence number that is still in the journal (the change history), or null.
     */
    static @Nullable AuditEntry firstChangeAfter(StoreView view, long sequence) {
        // Other regions cannot replay changes from before the base revision.
        long baseRevision = row(view).getBaseRevision();
        try (Cursor cursor = view.scan(
                Tables.INDEX,
                RowKeys.auditBySequencePrefix(Math.max(0, sequence)),
                RowKeys.auditBySequencePrefix(Long.MAX_VALUE))) {
            while (cursor.next()) {
                long revision = RowKeys.revisionOf(cursor.key());
                if (revision >= baseRevision) {
                    return Journal.get(view, revision);
                }
            }
        }
        return null;
    }

    /** Returns the revision at which a watch resumes after the position; 0 if the journal does not contain it. */
    public static long resumeRevision(StoreView view, ReplicationPosition position) {
        StateRow state = StateRows.read(view);
        if (position.getEpoch() == 0 || !hasConsistentCopy(state.getRegion().getRole())) {
            return 0;
        }
        if (position.equals(state.getRegion().getPosition())) {
            return state.getRevision() + 1;
        }
        AuditEntry nextChange = firstChangeAfter(view, position.getSequence());
        return nextChange != null && nextChange.getOrigin().getBefore().equals(position) ? nextChange.getRevision() : 0;
    }

    /** Returns the age of the oldest change after the sequence; a lower bound if the journal was compacted. */
    public static long lagMs(StoreView view, long sequence, long nowMs) {
        AuditEntry nextChange =
                sequence < row(view).getPosition().getSequence() ? firstChangeAfter(view, sequence) : null;
        return nextChange == null ? 0 : Math.max(0, nowMs - Times.unixMs(nextChange.getTime()));
    }

    /** Returns true if this region may move the namespace's shards now. */
    public static boolean mayMoveShards(RegionRow row, String namespace) {
        return acceptsWrites(row) || !ReplicatedScope.coversShards(row.getScope(), namespace);
    }

    /** Returns true if this region may change the peer now. */
    public static boolean mayChangePeer(RegionRow row, String id) {
        return acceptsWrites(row) || !PEER.isReplicated(row.getScope(), id);
    }

    /** Returns true if this region may change replicated records now. */
    public static boolean acceptsWrites(RegionRow row) {
        return !followsAnotherRegion(row) && !row.getFenced() && !row.getWritesStopped();
    }

    /** Returns true if another region is the primary. */
    public static boolean followsAnotherRegion(RegionRow row) {
        return !row.getName().isEmpty() && row.getRole() != RegionRole.REGION_ROLE_PRIMARY;
    }

    /** Returns true if another region renews and expires the lease. */
    public static boolean isLeaseManagedElsewhere(RegionRow row, LeaseRow lease) {
        return followsAnotherRegion(row) && isLeaseReplicated(row, lease);
    }

    /** Returns true if the record that owns the lease is replicated. */
    static boolean isLeaseReplicated(RegionRow row, LeaseRow lease) {
        return KINDS_WITH_LEASES.ofName(lease.getKind()).isReplicated(row.getScope(), lease.getName());
    }

    /**
     * Returns a redirect to the primary if it manages any of the leases, or null. A lease that is unknown here is
     * assumed to be the primary's, because it may not have been replicated yet.
     */
    public static @Nullable ErrorDetail redirectForLeases(StoreView view, List<Long> ids) {
        RegionRow row = row(view);
        if (!followsAnotherRegion(row) || !ReplicatedScope.hasLeases(row.getScope())) {
            return null;
        }
        List<Long> primaryLeaseIds = ids.stream()
                .filter(id -> {
                    LeaseRow lease = LeaseRows.get(view, id);
                    // If the primary does not have an unknown lease either, it reports it as expired.
                    return lease == null || isLeaseReplicated(row, lease);
                })
                .toList();
        if (primaryLeaseIds.isEmpty()) {
            return null;
        }
        ErrorDetail.Builder refusal = Topology.of(view).redirectError(row.getName()).toBuilder();
        refusal.getPrimaryBuilder().addAllLeaseIds(primaryLeaseIds);
        return refusal.build();
    }

    /**
     * Returns a message for each region whose cluster record (which has the region's name) is missing or has the wrong
     * state. Only the primary's cluster should be active.
     */
    public static List<String> findClusterMismatches(StoreView view) {
        List<String> mismatches = new ArrayList<>();
        if (!hasConsistentCopy(row(view).getRole())) {
            return mismatches;
        }
        Topology topology = Topology.of(view);
        for (Region region : topology.record().getRegionsList()) {
            String name = region.getName();
            Cluster cluster = CLUSTER.get(view, CLUSTER.ref(name));
            boolean isPrimary = name.equals(topology.primary());
            if (cluster == null) {
                mismatches.add("there is no cluster record for region " + name);
            } else if (isPrimary != (cluster.getState() == ClusterState.CLUSTER_STATE_ACTIVE)) {
                mismatches.add("cluster " + name + " is " + (isPrimary ? "not " : "") + "active, but the primary is "
                        + topology.primary());
            }
        }
        return mismatches;
    }
}
