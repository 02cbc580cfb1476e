package io.meshkit.domain.peers;

import com.google.protobuf.Timestamp;
import io.meshkit.api.DownReasons;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.kernel.ReplicatedScope;
import io.meshkit.domain.records.AbstractRecordKind;
import io.meshkit.domain.records.HandlerTable;
import io.meshkit.domain.records.OnRestore;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.KeyWriter;
import io.meshkit.v1.DownReason;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.LeaseRow;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerAdminState;
import io.meshkit.v1.PeerDown;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.ReplicationScope;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Defines how peers (registered service instances) are stored: keyed by id, and indexed by cluster and by the
 * {@link PeerIndexes}. When a peer changes, its lease row and the DNS name of its role are updated too.
 */
public final class PeerKind extends AbstractRecordKind<Peer> {
    public static final PeerKind PEER = new PeerKind();

    private PeerKind() {
        // A restore replaces all peers with those of the backup. OnRestore.replace names all of the peers' indexes.
        super(
                RegistryRecord.RecordCase.PEER,
                Peer.getDefaultInstance(),
                Peer::getId,
                Peer::getMeta,
                (peer, meta) -> peer.toBuilder().setMeta(meta).build(),
                RegistryRecord.Builder::setPeer,
                OnRestore.replace(
                        RowKeys.PEERS_BY_CLUSTER,
                        RowKeys.PEERS_BY_ROLE,
                        RowKeys.PEERS_BY_LABEL,
                        RowKeys.PEERS_BY_DEPARTURE));
    }

    @Override
    public void register(HandlerTable handlers) {
        handlers.addMutations(PeerHandlers.all());
        handlers.addMutations(PeerAdminHandlers.all());
        handlers.addQueries(PeerQueries.all());
        handlers.addQueries(VersionQueries.all());
    }

    @Override
    public boolean isReplicated(ReplicationScope scope, String name) {
        // Shards refer to peers, so a region that replicates shards needs the peers too.
        return ReplicatedScope.includesKind(scope, "peer") || ReplicatedScope.includesKind(scope, "shard");
    }

    /** Returns the peer with the status that results from the renewal or expiry of its lease. */
    public static Peer.Builder withLeaseStatus(CommandContext context, Peer peer, PeerStatus status) {
        Peer.Builder next = peer.toBuilder().setStatus(status);
        return status == PeerStatus.PEER_STATUS_ALIVE
                ? next.clearDown()
                : withDown(context, next, DownReasons.of(DownReason.DOWN_REASON_LEASE_EXPIRED, ""));
    }

    /**
     * Records why the peer is down, if the cluster's feature level (its protocol version) supports that. The start time
     * is the one in {@code down}, unless that is missing or in the future. It is then the stored one if the reason is
     * unchanged, and otherwise the current time.
     */
    public static Peer.Builder withDown(CommandContext context, Peer.Builder peer, PeerDown down) {
        if (context.featureLevel() < FeatureLevel.DOWN_REASONS) {
            return peer;
        }
        Timestamp since =
                peer.getDown().getReason() == down.getReason() ? peer.getDown().getSince() : context.time();
        boolean hasPastTime = down.hasSince() && Times.unixMs(down.getSince()) <= Times.unixMs(context.time());
        return peer.setDown(
                hasPastTime ? down : down.toBuilder().setSince(since).build());
    }

    /** Returns the changed peer, with the current time if its admin state or its quarantine has changed. */
    public static Peer withAdminStateTime(CommandContext context, Peer before, Peer after) {
        if (context.featureLevel() < FeatureLevel.ADMIN_STATE_TIMES
                || (before.getAdminState() == after.getAdminState()
                        && before.getQuarantined() == after.getQuarantined())) {
            return after;
        }
        return after.getAdminState() == PeerAdminState.PEER_ADMIN_STATE_ACTIVE
                ? after.toBuilder().clearAdminStateSince().build()
                : after.toBuilder().setAdminStateSince(context.time()).build();
    }

    /** Returns the key prefix of the index rows of a cluster's peers; the peer's id follows. */
    public static byte[] byClusterPrefix(String clusterId) {
        return RowKeys.referencesPrefix(RowKeys.PEERS_BY_CLUSTER, clusterId);
    }

    @Override
    public List<byte[]> indexKeys(Peer peer) {
        if (peer.getClusterId().isEmpty()) {
            return List.of();
        }
        return List.of(new KeyWriter()
                .tag(RowKeys.PEERS_BY_CLUSTER)
                .text(peer.getClusterId())
                .text(peer.getId())
                .toBytes());
    }

    @Override
    public List<byte[]> indexKeys(Peer peer, int featureLevel) {
        if (featureLevel < FeatureLevel.PEER_INDEXES) {
            return indexKeys(peer);
        }
        List<byte[]> keys = PeerIndexes.keys(peer);
        keys.addAll(indexKeys(peer));
        return keys;
    }

    /**
     * Updates the DNS name of the peer's role. If the peer's lease id has changed, ends the old lease and starts the
     * new.
     */
    @Override
    public void onChange(CommandContext context, RecordRef<Peer> ref, @Nullable Peer before, @Nullable Peer after) {
        RoleDnsNames.peerChanged(context, before, after);
        long oldLeaseId = before == null ? 0 : before.getLease().getId();
        long newLeaseId = after == null ? 0 : after.getLease().getId();
        if (oldLeaseId == newLeaseId) {
            return;
        }
        if (oldLeaseId > 0) {
            context.endLease(oldLeaseId);
        }
        if (after != null && newLeaseId > 0) {
            context.putLease(LeaseRow.newBuilder()
                    .setId(newLeaseId)
                    .setKind(name())
                    .setName(after.getId())
                    .setTtlMs(Times.ms(after.getLease().getTtl()))
                    .setGeneration(1)
                    .build());
        }
    }

    @Override
    public boolean hasCluster() {
        return true;
    }

    @Override
    public boolean hasPeerRole() {
        return true;
    }

    @Override
    public String peerRole(Peer peer) {
        return peer.getRole();
    }

    @Override
    public String cluster(Peer peer) {
        return peer.getClusterId();
    }

    @Override
    public long countMax(DomainLimits limits) {
        return limits.peersMax();
    }

    @Override
    public ErrorDetail limitReachedError(CommandContext context) {
        if (context.featureLevel() < FeatureLevel.PEER_LIMIT) {
            return super.limitReachedError(context);
        }
        return tooManyPeers(context.count(this), countMax(context.limits()));
    }

    private static ErrorDetail tooManyPeers(long count, long max) {
        return Errors.of(
                ErrorCode.LIMIT_EXCEEDED,
                "the registry has " + count + (count == 1 ? " peer" : " peers") + ", and its limit is " + max,
                "Deregister peers that are no longer needed, or raise limits.peers-max on every node.");
    }

    @Override
    public List<String> outputOnlyFields() {
        return List.of("status", "lease", "hands_over", "down", "drain", "admin_state_since");
    }
}
