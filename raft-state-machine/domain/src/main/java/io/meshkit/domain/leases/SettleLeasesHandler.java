package io.meshkit.domain.leases;

import static io.meshkit.domain.leadership.LeadershipKind.LEADERSHIP;
import static io.meshkit.domain.peers.PeerKind.PEER;
import static io.meshkit.domain.workers.WorkerKind.WORKER;

import com.google.protobuf.Message;
import io.meshkit.domain.budget.Budget;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.HandlerReply;
import io.meshkit.domain.kernel.LeaseRows;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.leadership.Elections;
import io.meshkit.domain.peers.PeerKind;
import io.meshkit.domain.records.AbstractCommandHandler;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.usage.StorageCharges;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.workers.WorkerHandlers;
import io.meshkit.storage.StorageException;
import io.meshkit.v1.Leadership;
import io.meshkit.v1.LeaseRow;
import io.meshkit.v1.LeaseStep;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.SettleLeasesRequest;
import io.meshkit.v1.SettleLeasesResponse;
import io.meshkit.v1.Worker;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Handles SettleLeases, the internal command with which the Raft leader commits what its in-memory lease timers have
 * determined. Each step renews a lease, checkpoints its remaining time, or expires it. An expiry removes a shard worker
 * or an election candidate. A peer (a service instance) becomes SUSPECT at its first expiry and LEFT at the second.
 *
 * <p>The command is rejected if it is applied in a different Raft term than it was created in, because the timers may
 * then be stale. Every change increments a lease's generation, and a checkpoint or expiry for an older generation is
 * skipped. Once the changed records exceed {@link Budget#STEPS_BYTES_MAX}, the remaining steps are skipped too; the
 * leader then proposes them again.
 */
public final class SettleLeasesHandler extends AbstractCommandHandler<SettleLeasesRequest> {
    public SettleLeasesHandler() {
        super(SettleLeasesRequest.getDefaultInstance(), SettleLeasesResponse.getDefaultInstance());
    }

    @Override
    public void check(SettleLeasesRequest request, Check check) {
        check.that(request.getStepsCount() > 0, () -> Errors.emptyList("steps"))
                .atMost(DomainLimits.LEASE_STEPS_MAX, request.getStepsCount(), "steps", "elements");
        TreeSet<Long> seenLeaseIds = new TreeSet<>();
        for (LeaseStep step : request.getStepsList()) {
            check.known("steps.kind", step.getKind())
                    .that(step.getLeaseId() > 0, () -> Errors.notPositive("steps.leaseId", step.getLeaseId()))
                    .that(
                            seenLeaseIds.add(step.getLeaseId()),
                            () -> Errors.duplicate("steps.leaseId", "lease", Long.toString(step.getLeaseId())))
                    .that(
                            step.getKind() != LeaseStep.Kind.CHECKPOINT || step.getRemainingMs() > 0,
                            () -> Errors.notPositive("steps.remainingMs", step.getRemainingMs()));
        }
    }

    @Override
    public HandlerReply decide(CommandContext context, SettleLeasesRequest request) {
        if (request.getTerm() != context.term()) {
            return new HandlerReply.Rejected(Errors.staleFence("the Raft term", request.getTerm(), context.term()));
        }
        SettleLeasesResponse.Builder response = SettleLeasesResponse.newBuilder();
        TreeMap<String, TreeSet<Long>> expiredLeasesByElection = new TreeMap<>();
        long recordBytes = 0;
        for (LeaseStep step : request.getStepsList()) {
            boolean hasRoom = recordBytes <= Budget.STEPS_BYTES_MAX;
            long bytes = hasRoom ? recordBytes(context, step) : 0;
            boolean applied = hasRoom && applyStep(context, step, expiredLeasesByElection);
            recordBytes += applied ? bytes : 0;
            response.addApplied(applied);
        }
        // Removes all expired candidates of an election at once, so that none of them becomes its next leader.
        expiredLeasesByElection.forEach((name, leases) -> {
            Leadership election = requireRecord(context, LEADERSHIP, LEADERSHIP.ref(name));
            context.change(LEADERSHIP.ref(name), election, Elections.withoutLeases(context, election, leases));
        });
        return HandlerReply.Accepted.atCurrentRevision(response, context);
    }

    /** Estimates the bytes that the step adds to the change history: the lease's record, before and after. */
    private static long recordBytes(CommandContext context, LeaseStep step) {
        // Clusters at an older feature level have no size limit, and a checkpoint changes no record.
        if (context.featureLevel() < FeatureLevel.BUDGET || step.getKind() == LeaseStep.Kind.CHECKPOINT) {
            return 0;
        }
        LeaseRow lease = LeaseRows.get(context.view(), step.getLeaseId());
        if (lease == null) {
            return 0;
        }
        RecordRef<?> ref = RecordKinds.ofName(lease.getKind()).ref(lease.getName());
        byte[] row = context.view().get(Tables.RECORDS, ref.key());
        return row == null ? 0 : 2L * row.length;
    }

    private static boolean applyStep(
            CommandContext context, LeaseStep step, TreeMap<String, TreeSet<Long>> expiredLeasesByElection) {
        LeaseRow lease = LeaseRows.get(context.view(), step.getLeaseId());
        boolean isRenewal = step.getKind() == LeaseStep.Kind.RENEW;
        if (lease == null || (!isRenewal && lease.getGeneration() != step.getGeneration())) {
            return false;
        }
        LeaseRow.Builder updatedBuilder = lease.toBuilder().setGeneration(lease.getGeneration() + 1);
        switch (step.getKind()) {
            case RENEW -> {
                context.putLease(
                        updatedBuilder.clearSuspect().clearRemainingMs().build());
                if (lease.getSuspect()) {
                    setPeerStatus(context, lease, PeerStatus.PEER_STATUS_ALIVE);
                }
            }
            case CHECKPOINT ->
                context.putLease(
                        updatedBuilder.setRemainingMs(step.getRemainingMs()).build());
            case EXPIRE -> {
                if (lease.getKind().equals(LEADERSHIP.name())) {
                    expiredLeasesByElection
                            .computeIfAbsent(lease.getName(), unused -> new TreeSet<>())
                            .add(lease.getId());
                } else if (lease.getKind().equals(WORKER.name())) {
                    RecordRef<Worker> ref = WORKER.ref(lease.getName());
                    Worker worker = requireRecord(context, WORKER, ref);
                    WorkerHandlers.recordDeparture(context, worker, 0);
                    context.remove(ref, worker);
                } else if (lease.getSuspect() || !getsGracePeriod(context, lease)) {
                    setPeerStatus(context, lease, PeerStatus.PEER_STATUS_LEFT);
                } else {
                    context.putLease(
                            updatedBuilder.setSuspect(true).clearRemainingMs().build());
                    setPeerStatus(context, lease, PeerStatus.PEER_STATUS_SUSPECT);
                }
            }
            case KIND_UNSPECIFIED, UNRECOGNIZED ->
                throw new IllegalStateException("unknown kind of lease step: " + step);
        }
        return true;
    }

    /** Keep-alives are never refused, so a peer that is always late could otherwise fill the journal without limit. */
    private static boolean getsGracePeriod(CommandContext context, LeaseRow lease) {
        return context.featureLevel() < FeatureLevel.STORAGE_CHARGES
                || !StorageCharges.isOwnerOverLimit(context, PEER.ref(lease.getName()));
    }

    private static void setPeerStatus(CommandContext context, LeaseRow lease, PeerStatus status) {
        RecordRef<Peer> ref = PEER.ref(lease.getName());
        Peer peer = requireRecord(context, PEER, ref);
        Peer.Builder updatedBuilder = PeerKind.withLeaseStatus(context, peer, status);
        if (status == PeerStatus.PEER_STATUS_LEFT) {
            updatedBuilder.clearLease();
        }
        context.change(ref, peer, updatedBuilder.build());
    }

    private static <T extends Message> T requireRecord(CommandContext context, RecordKind<T> kind, RecordRef<T> ref) {
        T record = kind.get(context.view(), ref);
        if (record == null) {
            throw new StorageException(
                    "the store is inconsistent: a lease belongs to the missing " + kind.name() + " " + ref.name());
        }
        return record;
    }
}
