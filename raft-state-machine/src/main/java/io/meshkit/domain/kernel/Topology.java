package io.meshkit.domain.kernel;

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
 * Reads a {@link Replication} record: its regions, its primary, and which positions its history holds.
 *
 * <p>Epochs are to regions what terms are to Raft's members: only one region writes under an epoch, so a position
 * identifies everything before it.
 */
public record Topology(Replication record) {
    /** The name of a quorum's only replication record. */
    public static final String NAME = "mesh";

    /** Numbers that regions make end in the region's number, which is below this. */
    public static final int STRIDE = 10;

    public static byte[] key() {
        return new KeyWriter().tag(RowKeys.REPLICATION).text(NAME).toBytes();
    }

    /** Without regions if the quorum takes part in no replication. */
    public static Topology of(StoreView view) {
        byte[] row = view.get(Tables.RECORDS, key());
        return new Topology(row == null ? Replication.getDefaultInstance() : Bytes.parse(Replication.parser(), row));
    }

    /** A number above the last one that only this region makes. */
    public static long next(long last, int regionNumber) {
        return (last / STRIDE + 1) * STRIDE + regionNumber;
    }

    public long epoch() {
        return current().getEpoch();
    }

    public String primary() {
        return current().getRegion();
    }

    private FailoverEpoch current() {
        return record.getEpochsCount() == 0
                ? FailoverEpoch.getDefaultInstance()
                : record.getEpochsList().getLast();
    }

    public Optional<Region> region(String name) {
        return record.getRegionsList().stream()
                .filter(region -> region.getName().equals(name))
                .findFirst();
    }

    /** Whether a planned failover has begun and not ended. */
    public boolean isFailingOver() {
        FailoverStep step = record.getFailover().getStep();
        return step == FailoverStep.FAILOVER_STEP_WRITES_STOPPED || step == FailoverStep.FAILOVER_STEP_HANDED_OVER;
    }

    /** Whether the history leads through the position, or may still. */
    public boolean holds(ReplicationPosition position) {
        return position.getSequence() <= end(position.getEpoch());
    }

    /** The last sequence that both histories can share. */
    public long fork(Topology other) {
        return record.getEpochsList().stream()
                .mapToLong(each -> Math.min(end(each.getEpoch()), other.end(each.getEpoch())))
                .reduce(0, Math::max);
    }

    /** The last sequence of the epoch; -1 if it is not of this history. */
    private long end(long epoch) {
        long end = Long.MAX_VALUE;
        for (FailoverEpoch each : record.getEpochsList().reversed()) {
            if (each.getEpoch() == epoch) {
                return end;
            }
            end = each.getAfterSequence();
        }
        return -1;
    }

    /** Where clients find the primary. */
    public ErrorDetail.Primary address() {
        return ErrorDetail.Primary.newBuilder()
                .setRegion(primary())
                .setEpoch(epoch())
                .addAllNodes(region(primary()).map(Region::getNodesList).orElse(List.of()))
                .setWholeRegistry(ReplicatedScope.isWhole(record.getScope()))
                .build();
    }

    /** How a region that is not the primary refuses a write. */
    public ErrorDetail redirect(String own) {
        ErrorDetail.Primary address = address();
        List<String> nodes = address.getNodesList().stream()
                .map(node ->
                        node.getHost() + ":" + (node.getHttpsPort() > 0 ? node.getHttpsPort() : node.getGrpcPort()))
                .toList();
        return Errors.precondition(
                        "region " + own + " does not take this: the primary is " + primary() + ", since epoch "
                                + epoch(),
                        "send it to " + String.join(" or ", nodes))
                .toBuilder()
                .setPrimary(address)
                .build();
    }
}
