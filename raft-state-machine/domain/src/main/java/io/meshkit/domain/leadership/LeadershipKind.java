package io.meshkit.domain.leadership;

import com.google.protobuf.Duration;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.LeaseRows;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.records.AbstractRecordKind;
import io.meshkit.domain.records.HandlerTable;
import io.meshkit.domain.records.OnRestore;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.Leadership;
import io.meshkit.v1.LeadershipCandidate;
import io.meshkit.v1.LeaseRow;
import io.meshkit.v1.RegistryRecord;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Defines how leadership records are stored. Each record holds one leader election among an application's processes,
 * and is keyed by the election's name, which is called its scope. The leader and each waiting candidate have a lease,
 * stored in a separate row that is updated with the record. Restoring a backup removes all elections, and the
 * candidates campaign again.
 */
public final class LeadershipKind extends AbstractRecordKind<Leadership> {
    public static final LeadershipKind LEADERSHIP = new LeadershipKind();

    private static final long NO_FENCING_TOKEN = 0;

    private LeadershipKind() {
        super(
                RegistryRecord.RecordCase.LEADERSHIP,
                Leadership.getDefaultInstance(),
                Leadership::getScope,
                Leadership::getMeta,
                (scope, meta) -> scope.toBuilder().setMeta(meta).build(),
                RegistryRecord.Builder::setLeadership,
                OnRestore.CLEAR);
    }

    @Override
    public void register(HandlerTable handlers) {
        handlers.addMutations(LeadershipHandlers.all());
        handlers.addQueries(LeadershipQueries.all());
    }

    @Override
    public void onChange(
            CommandContext context,
            RecordRef<Leadership> ref,
            @Nullable Leadership before,
            @Nullable Leadership after) {
        TreeSet<Long> endedLeaseIds = leaseIds(before);
        endedLeaseIds.removeAll(leaseIds(after));
        endedLeaseIds.forEach(context::endLease);
        if (after == null) {
            return;
        }
        if (after.getLeaseId() > 0 && (before == null || before.getLeaseId() != after.getLeaseId())) {
            putLease(context, after, after.getLeaseId(), after.getLeaderId(), after.getTtl(), after.getFencingToken());
        }
        TreeSet<Long> previousLeases = leaseIds(before);
        for (LeadershipCandidate candidate : after.getCandidatesList()) {
            if (!previousLeases.contains(candidate.getLeaseId())) {
                putLease(
                        context,
                        after,
                        candidate.getLeaseId(),
                        candidate.getCandidateId(),
                        candidate.getTtl(),
                        NO_FENCING_TOKEN);
            }
        }
    }

    /**
     * Stores a new lease, or updates that of a newly elected candidate. Incrementing the lease's generation invalidates
     * any expiry that the Raft leader has already proposed for it.
     */
    private void putLease(
            CommandContext context, Leadership scope, long id, String holder, Duration ttl, long fencingToken) {
        LeaseRow row = LeaseRows.get(context.view(), id);
        LeaseRow.Builder updatedLease = row == null
                ? LeaseRow.newBuilder()
                        .setId(id)
                        .setKind(name())
                        .setName(scope.getScope())
                        .setHolder(holder)
                        .setTtlMs(Times.ms(ttl))
                : row.toBuilder();
        context.putLease(updatedLease
                .setGeneration(updatedLease.getGeneration() + 1)
                .setFencingToken(fencingToken)
                .build());
    }

    private static TreeSet<Long> leaseIds(@Nullable Leadership scope) {
        TreeSet<Long> leases = new TreeSet<>();
        if (scope != null) {
            if (scope.getLeaseId() > 0) {
                leases.add(scope.getLeaseId());
            }
            scope.getCandidatesList().forEach(candidate -> leases.add(candidate.getLeaseId()));
        }
        return leases;
    }

    @Override
    public long countMax(DomainLimits limits) {
        return limits.leadershipsMax();
    }
}
