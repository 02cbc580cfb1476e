package io.meshkit.domain.shards;

import static io.meshkit.domain.peers.PeerKind.PEER;
import static io.meshkit.domain.shards.ShardKind.SHARD;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.Decision;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.AssignShardRequest;
import io.meshkit.v1.DeleteShardRequest;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerAdminState;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.SetShardStatusRequest;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardMutationResponse;
import io.meshkit.v1.ShardStatus;
import io.meshkit.v1.UpsertShardRequest;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Handles UpsertShard, AssignShard, SetShardStatus and DeleteShard. A shard is a unit of an application's work or data.
 * These RPCs set its owner, the peer (registered service instance) that should work on it. That peer's worker process
 * then claims the shard to become its holder, which does the work.
 *
 * <p>The owner epoch is a fencing token. It grows whenever the owner changes, including from or to no owner and across
 * a deletion, and never decreases. After a restore or failover it continues above {@code context.epochBase()}, which
 * exceeds all earlier epochs.
 */
public final class ShardHandlers {
    private ShardHandlers() {}

    public static List<CommandHandler<?>> all() {
        return List.of(
                RecordHandler.creating(
                        SHARD,
                        UpsertShardRequest.getDefaultInstance(),
                        ShardMutationResponse.getDefaultInstance(),
                        request -> SHARD.refOf(request.getShard()),
                        ShardHandlers::checkUpsert,
                        ShardHandlers::upsert),
                existingShardHandler(
                        AssignShardRequest.getDefaultInstance(),
                        AssignShardRequest::getNamespace,
                        AssignShardRequest::getShardId,
                        (request, check) -> check.optionalId("ownerNodeId", request.getOwnerNodeId())
                                .optionalId("leaderId", request.getLeaderId())
                                .epoch("expectedOwnerEpoch", request.getExpectedOwnerEpoch()),
                        ShardHandlers::assign),
                existingShardHandler(
                        SetShardStatusRequest.getDefaultInstance(),
                        SetShardStatusRequest::getNamespace,
                        SetShardStatusRequest::getShardId,
                        (request, check) -> check.known("status", request.getStatus())
                                .epoch("expectedOwnerEpoch", request.getExpectedOwnerEpoch()),
                        ShardHandlers::setStatus),
                existingShardHandler(
                        DeleteShardRequest.getDefaultInstance(),
                        DeleteShardRequest::getNamespace,
                        DeleteShardRequest::getShardId,
                        (request, check) -> {},
                        ShardHandlers::delete));
    }

    private static <Q extends Message> CommandHandler<Q> existingShardHandler(
            Q request,
            Function<Q, String> namespace,
            Function<Q, String> shardId,
            BiConsumer<Q, Check> checks,
            RecordHandler.Rule<Q, Shard> rule) {
        return RecordHandler.changing(
                SHARD,
                request,
                ShardMutationResponse.getDefaultInstance(),
                message -> SHARD.ref(namespace.apply(message), shardId.apply(message)),
                (message, check) -> {
                    check.id("namespace", namespace.apply(message)).id("shardId", shardId.apply(message));
                    checks.accept(message, check);
                },
                rule);
    }

    private static void checkUpsert(UpsertShardRequest request, Check check) {
        Shard shard = request.getShard();
        check.id("shard.namespace", shard.getNamespace())
                .id("shard.shardId", shard.getShardId())
                .meta("shard.meta", shard.getMeta())
                .optionalId("shard.strategyId", shard.getStrategyId())
                .optionalId("shard.ownerNodeId", shard.getOwnerNodeId())
                .optionalId("shard.leaderId", shard.getLeaderId())
                .number("shard.capacityHint", shard.getCapacityHint(), 0, Double.MAX_VALUE)
                .knownOrUnset("shard.status", shard.getStatus())
                .epoch("expectedOwnerEpoch", request.getExpectedOwnerEpoch());
    }

    private static Decision<Shard> upsert(CommandContext context, UpsertShardRequest request, @Nullable Shard current) {
        Shard requestedShard = keepAutomaticOwner(context, request.getShard(), current);
        long epoch = current == null
                ? ShardKind.lastOwnerEpoch(context, requestedShard.getNamespace(), requestedShard.getShardId())
                : current.getOwnerEpoch();
        String owner = current == null ? "" : current.getOwnerNodeId();
        boolean changesOwner = !owner.equals(requestedShard.getOwnerNodeId());
        ErrorDetail refusal = checkEpoch(request.getExpectedOwnerEpoch(), epoch);
        if (refusal == null) {
            refusal = changesOwner ? checkOwner(context, "shard.ownerNodeId", requestedShard.getOwnerNodeId()) : null;
        }
        if (refusal == null) {
            refusal = checkPeerExists(context, "shard.leaderId", requestedShard.getLeaderId());
        }
        if (refusal != null) {
            return Decision.refuse(refusal);
        }
        Shard.Builder shard = requestedShard.toBuilder()
                // Adding zero turns -0 into 0: both are the same capacity and must have the same checksum.
                .setCapacityHint(requestedShard.getCapacityHint() + 0.0)
                .setOwnerEpoch(changesOwner ? ShardKind.nextOwnerEpoch(epoch, context.epochBase()) : epoch)
                .setChecksum(current == null ? "" : current.getChecksum())
                .clearHolder()
                .clearLastFailure();
        if (current != null && current.hasLastFailure()) {
            shard.setLastFailure(current.getLastFailure());
        }
        if (current != null && current.hasHolder()) {
            shard.setHolder(current.getHolder());
        }
        ShardKind.fillDefaults(shard, current);
        // If the new owner has a worker, the current holder continues until that worker claims the shard.
        return Decision.put(ShardHolders.afterReassignment(context, current, shard.build()));
    }

    /** Keeps the current owner if the upsert names none and the registry assigns the namespace's shards to workers. */
    private static Shard keepAutomaticOwner(CommandContext context, Shard requestedShard, @Nullable Shard current) {
        if (current == null
                || current.getOwnerNodeId().isEmpty()
                || !requestedShard.getOwnerNodeId().isEmpty()
                || context.featureLevel() < FeatureLevel.UPSERT_KEEPS_WORKER
                || !OwnerEligibility.of(context, requestedShard.getNamespace()).ownersAreWorkers()) {
            return requestedShard;
        }
        return requestedShard.toBuilder()
                .setOwnerNodeId(current.getOwnerNodeId())
                .build();
    }

    private static Decision<Shard> assign(CommandContext context, AssignShardRequest request, Shard current) {
        ErrorDetail refusal = checkEpoch(request.getExpectedOwnerEpoch(), current.getOwnerEpoch());
        if (refusal == null) {
            refusal = checkOwner(context, "ownerNodeId", request.getOwnerNodeId());
        }
        if (refusal == null) {
            refusal = checkPeerExists(context, "leaderId", request.getLeaderId());
        }
        if (refusal != null) {
            return Decision.refuse(refusal);
        }
        boolean changesOwner = !current.getOwnerNodeId().equals(request.getOwnerNodeId());
        Shard assignedShard = (request.getOwnerNodeId().isEmpty() ? current : ShardFailures.withoutQuarantine(current))
                .toBuilder()
                        .setOwnerNodeId(request.getOwnerNodeId())
                        .setLeaderId(request.getLeaderId())
                        .setOwnerEpoch(
                                changesOwner
                                        ? ShardKind.nextOwnerEpoch(current.getOwnerEpoch(), context.epochBase())
                                        : current.getOwnerEpoch())
                        .build();
        // If the new owner has a worker, the current holder continues until that worker claims the shard.
        return Decision.put(ShardHolders.afterReassignment(context, current, assignedShard));
    }

    /** Rejects deleting a held shard, which could be recreated and claimed while its holder still works on it. */
    private static Decision<Shard> delete(CommandContext context, DeleteShardRequest request, Shard current) {
        return ShardHolders.isHeld(context.view(), current)
                ? Decision.refuse(Errors.precondition(
                        "cannot delete shard " + current.getNamespace() + "/" + current.getShardId()
                                + ": it is held by " + current.getHolder().getNodeId(),
                        "Set its status to DISABLED, and delete it after the worker has released it."))
                : Decision.remove();
    }

    private static Decision<Shard> setStatus(CommandContext context, SetShardStatusRequest request, Shard current) {
        ErrorDetail epochError = checkEpoch(request.getExpectedOwnerEpoch(), current.getOwnerEpoch());
        if (epochError != null) {
            return Decision.refuse(epochError);
        }
        Shard shard = current.toBuilder().setStatus(request.getStatus()).build();
        return Decision.put(
                request.getStatus() == ShardStatus.SHARD_STATUS_ACTIVE
                        ? ShardFailures.withoutQuarantine(shard)
                        : shard);
    }

    /** Returns an error if the caller expects another owner epoch, or null. An expected epoch of 0 skips the check. */
    private static @Nullable ErrorDetail checkEpoch(long expectedEpoch, long current) {
        return expectedEpoch == 0 || expectedEpoch == current
                ? null
                : Errors.staleFence("the shard's owner epoch", expectedEpoch, current);
    }

    /**
     * Returns an error if the peer cannot own the shard, or null. If the caller may not read the peer, the error is
     * generic, so that it reveals neither the peer's existence nor its state.
     */
    private static @Nullable ErrorDetail checkOwner(CommandContext context, String field, String id) {
        if (id.isEmpty()) {
            return null;
        }
        Peer peer = PEER.get(context.view(), PEER.ref(id));
        ErrorDetail error = checkEligible(field, id, peer, context.featureLevel());
        return error == null || context.canRead(PEER.ref(id), peer)
                ? error
                : Errors.ofField(
                        ErrorCode.PRECONDITION_FAILED,
                        field,
                        "peer " + id + " cannot take the shard",
                        "Specify a registered peer that is ACTIVE and has not left. The exact reason is shown only to"
                                + " callers that may read the peer.");
    }

    private static @Nullable ErrorDetail checkEligible(String field, String id, @Nullable Peer peer, int featureLevel) {
        if (peer == null) {
            return peerNotFound(field, id);
        }
        if (peer.getStatus() == PeerStatus.PEER_STATUS_LEFT && featureLevel >= FeatureLevel.OWNERSHIP) {
            return Errors.precondition(
                    "peer " + id + " has left and cannot receive shards",
                    "Assign the shard to a peer that is ALIVE, or register this one again.");
        }
        if (peer.getQuarantined()) {
            return Errors.precondition(
                    "peer " + id + " is quarantined and cannot receive shards",
                    "Assign the shard to an ACTIVE peer, or unquarantine this one.");
        }
        if (peer.getAdminState() != PeerAdminState.PEER_ADMIN_STATE_ACTIVE) {
            return Errors.precondition(
                    "peer " + peer.getId() + " cannot receive shards: it is "
                            + peer.getAdminState().name().replace("PEER_ADMIN_STATE_", ""),
                    "Assign the shard to an ACTIVE peer, or uncordon or resume this one.");
        }
        return null;
    }

    private static @Nullable ErrorDetail checkPeerExists(CommandContext context, String field, String id) {
        return id.isEmpty() || PEER.exists(context.view(), PEER.ref(id)) ? null : peerNotFound(field, id);
    }

    private static ErrorDetail peerNotFound(String field, String id) {
        return Errors.missingReference(field, "peer", id, "Register the peer first.");
    }
}
