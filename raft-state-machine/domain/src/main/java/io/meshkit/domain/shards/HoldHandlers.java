package io.meshkit.domain.shards;

import static io.meshkit.domain.shards.ShardKind.SHARD;
import static io.meshkit.domain.workers.WorkerKind.WORKER;

import com.google.protobuf.Message;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.Decision;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.kernel.Reply;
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
import io.meshkit.v1.ShardStatus;
import io.meshkit.v1.Worker;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Handles ClaimShards and ReleaseShards. A shard is assigned to a peer, its owner; that peer's worker process must
 * claim it to become its holder and work on it. A claim waits until the previous holder has released the shard or lost
 * its lease, and each new holder gets a higher epoch as its fencing token.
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
                                request.getShardsList()),
                        HoldHandlers::claim),
                new PerShardHandler<>(
                        ReleaseShardsRequest.getDefaultInstance(),
                        request -> new ClaimRequest(
                                request.getNamespace(),
                                request.getNodeId(),
                                request.getLeaseId(),
                                request.getShardsList()),
                        HoldHandlers::release));
    }

    private record ClaimRequest(String namespace, String nodeId, long leaseId, List<ShardClaim> shards) {}

    private interface ShardAction {
        ShardClaimOutcome apply(CommandContext context, Worker worker, RecordRef<Shard> ref, ShardClaim claim);
    }

    private static final class PerShardHandler<Q extends Message> implements CommandHandler<Q> {
        private final Function<Q, ClaimRequest> claims;
        private final ShardAction shardAction;
        /** Loads the worker and checks its lease and the caller's permissions, without changing it. */
        private final RecordHandler<Q, Worker> worker;

        PerShardHandler(Q request, Function<Q, ClaimRequest> claims, ShardAction shardAction) {
            this.claims = claims;
            this.shardAction = shardAction;
            this.worker = RecordHandler.changing(
                    WORKER,
                    request,
                    ShardClaimsResponse.getDefaultInstance(),
                    message -> WORKER.ref(
                            claims.apply(message).namespace(),
                            claims.apply(message).nodeId()),
                    (message, check) -> HoldHandlers.check(claims.apply(message), check),
                    (context, message, current) -> {
                        ErrorDetail leaseError = WorkerHandlers.checkLease(
                                current, claims.apply(message).leaseId());
                        return leaseError == null ? Decision.put(current) : Decision.refuse(leaseError);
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
        public Reply decide(CommandContext context, Q request) {
            Reply reply = worker.decide(context, request);
            if (reply instanceof Reply.Accepted accepted) {
                ShardClaimsResponse.Builder response = (ShardClaimsResponse.Builder) accepted.response();
                ClaimRequest claimRequest = claims.apply(request);
                for (ShardClaim claim : claimRequest.shards()) {
                    RecordRef<Shard> ref = SHARD.ref(claimRequest.namespace(), claim.getShardId());
                    response.addOutcomes(shardAction.apply(context, response.getWorker(), ref, claim));
                }
            }
            return reply;
        }
    }

    private static void check(ClaimRequest claimRequest, Check check) {
        WorkerHandlers.check(claimRequest.namespace(), claimRequest.nodeId(), claimRequest.leaseId(), check);
        check.that(claimRequest.leaseId() > 0, ShardErrors::leaseMissing)
                .that(!claimRequest.shards().isEmpty(), () -> Errors.emptyList("shards"))
                .atMost(
                        DomainLimits.SHARDS_PER_COMMAND_MAX,
                        claimRequest.shards().size(),
                        "shards",
                        "elements");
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

    private static ShardClaimOutcome claim(
            CommandContext context, Worker worker, RecordRef<Shard> ref, ShardClaim claim) {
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
        // The epoch base exceeds all epochs issued before a restore or a region failover.
        long epoch = Math.max(ShardHolders.nextHolderEpoch(shard), context.epochBase() + 1);
        context.change(
                ref,
                shard,
                shard.toBuilder()
                        .setOwnerEpoch(epoch)
                        .setHolder(ShardHolder.newBuilder()
                                .setNodeId(worker.getNodeId())
                                .setEpoch(epoch)
                                .setLeaseId(worker.getLease().getId())
                                .setSince(context.time()))
                        .build());
        return outcome(claim, ShardClaimOutcome.Kind.HELD).setEpoch(epoch).build();
    }

    private static ShardClaimOutcome release(
            CommandContext context, Worker worker, RecordRef<Shard> ref, ShardClaim claim) {
        Shard shard = SHARD.get(context.view(), ref);
        if (shard != null && holds(worker, shard) && shard.getHolder().getEpoch() == claim.getEpoch()) {
            context.change(ref, shard, ShardHolders.withoutHolder(shard));
        }
        return outcome(claim, ShardClaimOutcome.Kind.RELEASED).build();
    }

    private static boolean holds(Worker worker, Shard shard) {
        return shard.getHolder().getLeaseId() == worker.getLease().getId();
    }

    private static ShardClaimOutcome.Builder outcome(ShardClaim claim, ShardClaimOutcome.Kind kind) {
        return ShardClaimOutcome.newBuilder().setShardId(claim.getShardId()).setKind(kind);
    }
}
