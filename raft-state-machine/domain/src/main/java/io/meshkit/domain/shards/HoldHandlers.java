package io.meshkit.domain.shards;

import static io.meshkit.domain.shards.ShardKind.SHARD;
import static io.meshkit.domain.workers.WorkerKind.WORKER;

import com.google.protobuf.Message;
import io.meshkit.domain.budget.Budget;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.Decision;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.HandlerReply;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.workers.WorkerHandlers;
import io.meshkit.v1.ClaimShardsRequest;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.ReleaseShardsRequest;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardClaim;
import io.meshkit.v1.ShardClaimOutcome;
import io.meshkit.v1.ShardClaimsResponse;
import io.meshkit.v1.ShardHolder;
import io.meshkit.v1.ShardReport;
import io.meshkit.v1.ShardStatus;
import io.meshkit.v1.ShardWorkState;
import io.meshkit.v1.Worker;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Handles ClaimShards and ReleaseShards. A shard is assigned to a peer, its owner; that peer's worker process must
 * claim it to become its holder and work on it. A claim waits until the previous holder has released the shard or lost
 * its lease, and each new holder gets a higher epoch as its fencing token. Both RPCs also carry the worker's
 * {@linkplain ShardReports reports}, so that those need neither a permission nor many log entries of their own.
 *
 * <p>Each shard in a request has its own outcome, so one unavailable shard does not block the others.
 */
public final class HoldHandlers {
    private HoldHandlers() {}

    public static List<CommandHandler<?>> all() {
        return List.of(
                new PerShardHandler<>(
                        ClaimShardsRequest.getDefaultInstance(),
                        request -> new ClaimRequest(
                                request.getNamespace(),
                                request.getNodeId(),
                                request.getLeaseId(),
                                request.getShardsList(),
                                request.getReportsList()),
                        HoldHandlers::checkClaims,
                        HoldHandlers::claimAll),
                new PerShardHandler<>(
                        ReleaseShardsRequest.getDefaultInstance(),
                        request -> new ClaimRequest(
                                request.getNamespace(),
                                request.getNodeId(),
                                request.getLeaseId(),
                                request.getShardsList(),
                                request.getReportsList()),
                        (request, check) -> check.that(request.getShardsCount() > 0, () -> Errors.emptyList("shards")),
                        HoldHandlers::releaseAll));
    }

    private record ClaimRequest(
            String namespace, String nodeId, long leaseId, List<ShardClaim> shards, List<ShardReport> reports) {}

    /** Changes the shards of a request, and adds their outcomes to a response that already has the worker. */
    private interface ShardActions<Q> {
        void apply(CommandContext context, Q request, ShardClaimsResponse.Builder response);
    }

    private static final class PerShardHandler<Q extends Message> implements CommandHandler<Q> {
        private final ShardActions<Q> shardActions;
        /** Checks the worker's lease and the caller's permissions, and applies the reports to the worker. */
        private final RecordHandler<Q, Worker> worker;

        PerShardHandler(
                Q request,
                Function<Q, ClaimRequest> claims,
                BiConsumer<Q, Check> ownChecks,
                ShardActions<Q> shardActions) {
            this.shardActions = shardActions;
            this.worker = RecordHandler.changing(
                    WORKER,
                    request,
                    ShardClaimsResponse.getDefaultInstance(),
                    message -> WORKER.ref(
                            claims.apply(message).namespace(),
                            claims.apply(message).nodeId()),
                    (message, check) ->
                            HoldHandlers.check(claims.apply(message), check, () -> ownChecks.accept(message, check)),
                    (context, message, current) -> {
                        ErrorDetail leaseError = WorkerHandlers.checkLease(
                                current, claims.apply(message).leaseId());
                        return leaseError == null
                                ? Decision.put(ShardReports.applyToWorker(
                                        context, current, claims.apply(message).reports()))
                                : Decision.refuse(leaseError);
                    });
        }

        @Override
        public Q requestPrototype() {
            return worker.requestPrototype();
        }

        @Override
        public Message responsePrototype() {
            return worker.responsePrototype();
        }

        @Override
        public void check(Q request, Check check) {
            worker.check(request, check);
        }

        /** A caller whose permissions are limited to certain namespaces may use these RPCs. */
        @Override
        public boolean allowsLimitedBindings() {
            return true;
        }

        @Override
        public HandlerReply decide(CommandContext context, Q request) {
            HandlerReply reply = worker.decide(context, request);
            if (reply instanceof HandlerReply.Accepted accepted) {
                shardActions.apply(context, request, (ShardClaimsResponse.Builder) accepted.response());
            }
            return reply;
        }
    }

    private static void check(ClaimRequest claimRequest, Check check, Runnable ownChecks) {
        WorkerHandlers.check(claimRequest.namespace(), claimRequest.nodeId(), claimRequest.leaseId(), check);
        check.that(
                claimRequest.leaseId() > 0,
                () -> Errors.invalid(
                        "leaseId",
                        "the worker's lease id is missing",
                        "Pass the lease id from the worker's registration."));
        ownChecks.run();
        ShardReports.check(claimRequest.reports(), check);
        check.atMost(DomainLimits.SHARDS_PER_COMMAND_MAX, claimRequest.shards().size(), "shards", "elements");
        TreeSet<String> seenShardIds = new TreeSet<>();
        for (int i = 0; i < claimRequest.shards().size() && check.isClean(); i++) {
            ShardClaim claim = claimRequest.shards().get(i);
            String field = "shards[" + i + "]";
            check.id(field + ".shardId", claim.getShardId())
                    .epoch(field + ".epoch", claim.getEpoch())
                    .that(
                            seenShardIds.add(claim.getShardId()),
                            () -> Errors.duplicate(field + ".shardId", "shard", claim.getShardId()));
        }
    }

    private static void checkClaims(ClaimShardsRequest request, Check check) {
        check.that(request.getShardsCount() + request.getReportsCount() > 0, () -> Errors.emptyList("shards"));
        TreeSet<String> shardIds = new TreeSet<>();
        request.getShardsList().forEach(claim -> shardIds.add(claim.getShardId()));
        for (ShardReport report : request.getReportsList()) {
            check.that(
                    shardIds.add(report.getShardId()),
                    () -> Errors.duplicate("reports.shardId", "shard", report.getShardId()));
        }
    }

    private static void claimAll(
            CommandContext context, ClaimShardsRequest request, ShardClaimsResponse.Builder response) {
        Worker worker = response.getWorker();
        OwnerEligibility owners = context.featureLevel() >= FeatureLevel.SHARD_REPORTS
                ? OwnerEligibility.of(context, request.getNamespace())
                : null;
        for (ShardClaim claim : request.getShardsList()) {
            response.addOutcomes(claim(context, owners, worker, claim, request.getWillReport()));
        }
        int reportsLeft = request.getReportsCount();
        for (ShardReport report : request.getReportsList()) {
            if (context.changedBytes() > Budget.STEPS_BYTES_MAX) {
                break;
            }
            reportsLeft--;
            RecordRef<Shard> ref = SHARD.ref(request.getNamespace(), report.getShardId());
            Shard shard = SHARD.get(context.view(), ref);
            Shard reported = shard == null ? null : ShardReports.applyToShard(context, worker, shard, report);
            if (shard != null && reported != null && !reported.equals(shard)) {
                context.change(ref, shard, reported);
            }
        }
        response.setReportsLeft(reportsLeft);
    }

    private static ShardClaimOutcome claim(
            CommandContext context,
            @Nullable OwnerEligibility owners,
            Worker worker,
            ShardClaim claim,
            boolean willReport) {
        RecordRef<Shard> ref = SHARD.ref(worker.getNamespace(), claim.getShardId());
        Shard shard = SHARD.get(context.view(), ref);
        if (shard != null && holds(worker, shard)) {
            // The worker keeps holding the shard even if it was reassigned: the new owner waits for the release.
            return outcome(claim, ShardClaimOutcome.Kind.HELD)
                    .setEpoch(shard.getHolder().getEpoch())
                    .build();
        }
        if (shard == null
                || shard.getStatus() != ShardStatus.SHARD_STATUS_ACTIVE
                || !shard.getOwnerNodeId().equals(worker.getNodeId())
                || shard.getOwnerEpoch() != claim.getEpoch()) {
            return outcome(claim, ShardClaimOutcome.Kind.OUTDATED).build();
        }
        if (ShardHolders.isHeld(context.view(), shard)) {
            // While awaitsClaim is set, the old holder keeps working. The new owner is ready, so clear it to ask for
            // the release.
            if (shard.getHolder().getAwaitsClaim()) {
                context.change(ref, shard, ShardHolders.withAwaitsClaim(shard, false));
            }
            return outcome(claim, ShardClaimOutcome.Kind.WAITING)
                    .setHolderNodeId(shard.getHolder().getNodeId())
                    .build();
        }
        Shard free = shard;
        if (shard.hasHolder() && owners != null) {
            free = ShardHolders.withoutEndedHolder(shard, owners.departures(), context.timeMs());
            // A restarted worker must not take a suspect back before the rebalancer has seen the crash.
            if (ShardFailures.suspicion(free.getLastFailure()) > 0 && owners.assignsOwners()) {
                return outcome(claim, ShardClaimOutcome.Kind.OUTDATED).build();
            }
        }
        // The epoch base exceeds all epochs issued before a restore or a region failover.
        long epoch = Math.max(ShardHolders.nextHolderEpoch(shard), context.epochBase() + 1);
        context.change(
                ref,
                shard,
                (willReport ? free : ShardFailures.afterStart(free))
                        .toBuilder()
                                .setOwnerEpoch(epoch)
                                .setHolder(ShardHolder.newBuilder()
                                        .setNodeId(worker.getNodeId())
                                        .setEpoch(epoch)
                                        .setLeaseId(worker.getLease().getId())
                                        .setState(
                                                willReport
                                                        ? ShardWorkState.SHARD_WORK_STATE_PREPARING
                                                        : ShardWorkState.SHARD_WORK_STATE_UNSPECIFIED)
                                        .setSince(context.time()))
                                .build());
        return outcome(claim, ShardClaimOutcome.Kind.HELD).setEpoch(epoch).build();
    }

    private static void releaseAll(
            CommandContext context, ReleaseShardsRequest request, ShardClaimsResponse.Builder response) {
        Worker worker = response.getWorker();
        TreeMap<String, ShardReport> reports = new TreeMap<>();
        request.getReportsList().forEach(report -> reports.put(report.getShardId(), report));
        for (ShardClaim claim : request.getShardsList()) {
            RecordRef<Shard> ref = SHARD.ref(request.getNamespace(), claim.getShardId());
            Shard shard = SHARD.get(context.view(), ref);
            if (shard != null && holds(worker, shard) && shard.getHolder().getEpoch() == claim.getEpoch()) {
                ShardReport report = reports.get(claim.getShardId());
                Shard ended = report == null
                        ? ShardFailures.afterCleanEnd(shard, context.timeMs())
                        : ShardReports.applyToShard(context, worker, shard, report);
                context.change(ref, shard, ShardHolders.withoutHolder(ended));
            }
            response.addOutcomes(outcome(claim, ShardClaimOutcome.Kind.RELEASED));
        }
    }

    private static boolean holds(Worker worker, Shard shard) {
        return shard.getHolder().getLeaseId() == worker.getLease().getId();
    }

    private static ShardClaimOutcome.Builder outcome(ShardClaim claim, ShardClaimOutcome.Kind kind) {
        return ShardClaimOutcome.newBuilder().setShardId(claim.getShardId()).setKind(kind);
    }
}
