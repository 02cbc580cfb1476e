package io.meshkit.domain.shards;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.NamespaceQuota;
import io.meshkit.v1.Peer;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardHolder;
import io.meshkit.v1.SimulateShardsRequest;
import io.meshkit.v1.StateRow;
import org.jspecify.annotations.Nullable;

/** The errors of requests for shards. */
final class ShardErrors {
    private ShardErrors() {}

    // Assignment and deletion

    static ErrorDetail stillHeld(Shard shard) {
        return Errors.precondition(
                "cannot delete shard " + shard.getNamespace() + "/" + shard.getShardId() + ": it is held by "
                        + shard.getHolder().getNodeId(),
                "Set its status to DISABLED, and delete it after the worker has released it.");
    }

    static ErrorDetail peerNotEligible(String field, String id) {
        return Errors.ofField(
                ErrorCode.PRECONDITION_FAILED,
                field,
                "peer " + id + " cannot take the shard",
                "Specify a registered peer that is ACTIVE and has not left."
                        + " The exact reason is shown only to callers that may read the peer.");
    }

    static ErrorDetail peerNotFound(String field, String id) {
        return Errors.missingReference(field, "peer", id, "Register the peer first.");
    }

    static ErrorDetail peerLeft(String id) {
        return Errors.precondition(
                "peer " + id + " has left and cannot receive shards",
                "Assign the shard to a peer that is ALIVE, or register this one again.");
    }

    static ErrorDetail peerQuarantined(String id) {
        return Errors.precondition(
                "peer " + id + " is quarantined and cannot receive shards",
                "Assign the shard to an ACTIVE peer, or unquarantine this one.");
    }

    static ErrorDetail peerNotActive(Peer peer) {
        return Errors.precondition(
                "peer " + peer.getId() + " cannot receive shards: it is "
                        + peer.getAdminState().name().replace("PEER_ADMIN_STATE_", ""),
                "Assign the shard to an ACTIVE peer, or uncordon or resume this one.");
    }

    static ErrorDetail quotaReached(String namespace, long shards, NamespaceQuota quota) {
        return Errors.of(
                ErrorCode.LIMIT_EXCEEDED,
                "namespace " + namespace + " has " + shards + (shards == 1 ? " shard; " : " shards; ")
                        + (quota.getNamespace().equals(namespace) ? "its" : "the default") + " quota is "
                        + quota.getShardsMax(),
                "Delete shards that are no longer needed, or have an administrator run: omnirelay mesh quotas put "
                        + namespace + " --shards-max N");
    }

    // Claims and fencing

    static ErrorDetail leaseMissing() {
        return Errors.invalid(
                "leaseId", "the worker's lease id is missing", "Pass the lease id from the worker's registration.");
    }

    static ErrorDetail staleEpoch(MutationOptions options, @Nullable Shard shard) {
        return Errors.ofField(
                ErrorCode.STALE_FENCING_TOKEN,
                "options.fencingToken",
                "fencing token " + options.getFencingToken() + " is not valid: shard " + options.getFencingShard() + " "
                        + describeHolder(shard),
                "Stop working on the shard, because this worker no longer holds it.");
    }

    static ErrorDetail holderLeaseExpired(ShardHolder holder, String name) {
        return Errors.ofField(
                ErrorCode.LEASE_EXPIRED,
                "options.fencingToken",
                "the lease under which " + holder.getNodeId() + " held shard " + name + " has ended",
                "Stop working on the shard, and claim it again.");
    }

    // Diffs

    static ErrorDetail futureRevision(long to, StateRow state) {
        return Errors.invalid(
                "toVersion",
                "toVersion " + to + " is newer than the registry's revision " + state.getRevision(),
                "Specify an existing revision, or 0 for the newest.");
    }

    static ErrorDetail changesCompacted(long from, StateRow state, long oldestRevision) {
        return RegistryException.detail(
                        ErrorCode.COMPACTED,
                        "some changes after revision " + from + " have been compacted",
                        "List the shards, and request the changes since that list's revision.")
                .setCurrentRevision(state.getRevision())
                .setLowWatermarkRevision(oldestRevision)
                .build();
    }

    // Simulations

    static ErrorDetail noPeersToSimulate() {
        return Errors.invalid(
                "nodes",
                "there is no active peer to place the shards on",
                "Register a peer, or specify the peer ids to simulate.");
    }

    static ErrorDetail tooManyShardsToSimulate(SimulateShardsRequest request) {
        return Errors.ofField(
                ErrorCode.LIMIT_EXCEEDED,
                "namespace",
                "namespace " + request.getNamespace() + " has more than " + DomainLimits.SIMULATION_SHARDS_MAX
                        + " shards, the limit for a simulation",
                "Simulate a smaller namespace.");
    }

    static ErrorDetail simulationTooLarge(int shards, int nodes) {
        return Errors.ofField(
                ErrorCode.LIMIT_EXCEEDED,
                "nodes",
                "simulating " + shards + " shards on " + nodes + " peers exceeds the limit of "
                        + DomainLimits.SIMULATION_PAIRS_MAX + " combinations",
                "Specify fewer peers.");
    }

    private static String describeHolder(@Nullable Shard shard) {
        if (shard == null) {
            return "does not exist";
        }
        long epoch = shard.getHolder().getEpoch();
        return epoch == 0 ? "is not held by any worker" : "is now held with fencing token " + epoch;
    }
}
