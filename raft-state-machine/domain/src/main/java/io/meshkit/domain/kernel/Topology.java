package io.meshkit.domain.kernel;

import io.meshkit.api.ErrorCode;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.Errors;
import io.meshkit.storage.KeyWriter;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.FailoverEpoch;
import io.meshkit.v1.FailoverStep;
import io.meshkit.v1.Region;
import io.meshkit.v1.Replication;
import io.meshkit.v1.ReplicationPosition;
import java.util.List;
import java.util.Optional;

/**
 * A read-only view of the {@link Replication} record, which describes cross-region replication: the regions, the
 * current primary, and the history of failovers.
 *
 * <p>Each failover starts a new epoch. Epochs are to regions what terms are to Raft members: only one region writes in
 * an epoch, so a position (epoch and sequence number) identifies all changes before it. A <em>history</em> is a list of
 * epochs, each with the sequence number after which it began.
 */
public record Topology(Replication record) {
    /** The name of a quorum's only replication record. */
    public static final String NAME = "mesh";

    /**
     * The modulus of generated ids: a region's ids have its region number as their remainder, so they never collide.
     */
    public static final int ID_STRIDE = 10;

    public static byte[] key() {
        return new KeyWriter().tag(RowKeys.REPLICATION).text(NAME).toBytes();
    }

    /** Reads the topology, which has no regions if the quorum is not replicated. */
    public static Topology of(StoreView view) {
        byte[] row = view.get(Tables.RECORDS, key());
        return new Topology(row == null ? Replication.getDefaultInstance() : Bytes.parse(Replication.parser(), row));
    }

    /** Returns a number above {@code last} that no other region can generate. */
    public static long nextIdForRegion(long last, int regionNumber) {
        return (last / ID_STRIDE + 1) * ID_STRIDE + regionNumber;
    }

    public long epoch() {
        return currentEpoch().getEpoch();
    }

    public String primary() {
        return currentEpoch().getRegion();
    }

    private FailoverEpoch currentEpoch() {
        return record.getEpochsCount() == 0
                ? FailoverEpoch.getDefaultInstance()
                : record.getEpochsList().getLast();
    }

    public Optional<Region> region(String name) {
        return record.getRegionsList().stream()
                .filter(region -> region.getName().equals(name))
                .findFirst();
    }

    /** Returns true if a planned failover has begun and not ended. */
    public boolean isFailingOver() {
        FailoverStep step = record.getFailover().getStep();
        return step == FailoverStep.FAILOVER_STEP_WRITES_STOPPED || step == FailoverStep.FAILOVER_STEP_HANDED_OVER;
    }

    /** Returns true if the position is or may become part of this history, that is, no failover has discarded it. */
    public boolean contains(ReplicationPosition position) {
        return position.getSequence() <= lastSequence(position.getEpoch());
    }

    /** Returns the last sequence number that both histories can have in common. */
    public long lastCommonSequence(Topology other) {
        return record.getEpochsList().stream()
                .mapToLong(failoverEpoch ->
                        Math.min(lastSequence(failoverEpoch.getEpoch()), other.lastSequence(failoverEpoch.getEpoch())))
                .reduce(0, Math::max);
    }

    /**
     * Returns the epoch's last sequence number: {@code Long.MAX_VALUE} for the current epoch, and -1 for an epoch that
     * is not part of this history.
     */
    private long lastSequence(long epoch) {
        long end = Long.MAX_VALUE;
        for (FailoverEpoch failoverEpoch : record.getEpochsList().reversed()) {
            if (failoverEpoch.getEpoch() == epoch) {
                return end;
            }
            end = failoverEpoch.getAfterSequence();
        }
        return -1;
    }

    /** Returns the primary region's name and node addresses, and whether it replicates all records, for clients. */
    public ErrorDetail.Primary primaryAddress() {
        return ErrorDetail.Primary.newBuilder()
                .setRegion(primary())
                .setEpoch(epoch())
                .addAllNodes(region(primary()).map(Region::getNodesList).orElse(List.of()))
                .setWholeRegistry(ReplicatedScope.coversEverything(record.getScope()))
                .build();
    }

    /** Returns the error with which a recovered region refuses calls until it follows the primary. */
    public static ErrorDetail recoveringError(String localRegion) {
        return Errors.of(
                ErrorCode.NO_QUORUM,
                "region " + localRegion
                        + " was recovered, and serves no clients until it has copied the primary's records and"
                        + " revocations",
                "Use another region, or retry later. To see the progress, run: omnirelay mesh replication status");
    }

    /** Returns the error with which a follower region redirects a write to the primary. */
    public ErrorDetail redirectError(String localRegion) {
        ErrorDetail.Primary address = primaryAddress();
        return notPrimary(localRegion, this, address);
    }

    private static ErrorDetail notPrimary(String localRegion, Topology topology, ErrorDetail.Primary address) {
        List<String> nodes = address.getNodesList().stream()
                .map(node ->
                        node.getHost() + ":" + (node.getHttpsPort() > 0 ? node.getHttpsPort() : node.getGrpcPort()))
                .toList();
        return Errors.precondition(
                        "region " + localRegion + " cannot accept this request: the primary is " + topology.primary()
                                + " (failover epoch " + topology.epoch() + ")",
                        "Send the request to " + String.join(" or ", nodes) + ".")
                .toBuilder()
                .setPrimary(address)
                .build();
    }
}
