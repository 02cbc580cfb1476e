package io.meshkit.domain.shards;

import static io.meshkit.domain.shards.ShardKind.SHARD;
import static io.meshkit.domain.workers.WorkerKind.WORKER;

import io.meshkit.api.ErrorCode;
import io.meshkit.domain.departures.WorkerDepartures;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.LeaseRows;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardHolder;
import io.meshkit.v1.ShardWorkState;
import io.meshkit.v1.WorkerDeparturesRow;
import org.jspecify.annotations.Nullable;

/**
 * The rules for a shard's holder: the worker process that has claimed the shard and is working on it, as opposed to its
 * owner, the peer to which it is assigned. A holder in the record counts only while its lease exists. Each holder has a
 * higher epoch than the last, which serves as its fencing token.
 */
public final class ShardHolders {

    private ShardHolders() {}

    /** Returns true if a worker holds the shard. */
    public static boolean isHeld(StoreView view, Shard shard) {
        return shard.hasHolder() && LeaseRows.get(view, shard.getHolder().getLeaseId()) != null;
    }

    /** Returns true if the holder, whose lease must exist, has started the shard or sends no reports. */
    public static boolean isServing(ShardHolder holder) {
        return holder.getState() != ShardWorkState.SHARD_WORK_STATE_PREPARING
                && holder.getState() != ShardWorkState.SHARD_WORK_STATE_FAILED;
    }

    /** Returns for how long the holder had been serving the shard at the given time; 0 if it has not started it. */
    static long servedMs(ShardHolder holder, long atMs) {
        return isServing(holder) ? atMs - servingSinceMs(holder) : 0;
    }

    /** Returns when a holder that {@linkplain #isServing is serving} began to, Unix ms. */
    public static long servingSinceMs(ShardHolder holder) {
        return Times.unixMs(holder.hasServingSince() ? holder.getServingSince() : holder.getSince());
    }

    /**
     * Updates the holder's {@code awaits_claim} flag when a shard's owner changes. The flag is set if the new owner is
     * another peer that has a worker, and tells the holder to keep working until that worker has claimed the shard.
     */
    public static Shard afterReassignment(CommandContext context, @Nullable Shard before, Shard after) {
        String owner = after.getOwnerNodeId();
        if (before == null
                || before.getOwnerNodeId().equals(owner)
                || !after.hasHolder()
                || context.featureLevel() < FeatureLevel.RELEASE_AFTER_CLAIM) {
            return after;
        }
        // A shard that is being served has not failed on its new owner yet, even if it did in an earlier move.
        return withAwaitsClaim(
                isServing(after.getHolder()) ? ShardFailures.afterStart(after) : after,
                !owner.isEmpty()
                        && !owner.equals(after.getHolder().getNodeId())
                        && WORKER.exists(context.view(), WORKER.ref(after.getNamespace(), owner)));
    }

    static Shard withAwaitsClaim(Shard shard, boolean awaits) {
        return shard.toBuilder()
                .setHolder(shard.getHolder().toBuilder().setAwaitsClaim(awaits).clearOwnerIsPreparing())
                .build();
    }

    /** Returns the shard without a holder whose lease has ended, and with its crash if there was one. */
    public static Shard withoutEndedHolder(Shard shard, WorkerDepartures departures, long nowMs) {
        WorkerDeparturesRow.Departure crash = departures.crashOf(shard.getHolder());
        return withoutHolder(
                crash == null ? ShardFailures.afterCleanEnd(shard, nowMs) : ShardFailures.afterCrash(shard, crash));
    }

    /** Returns the shard without its holder, and with an epoch that no worker has held. */
    public static Shard withoutHolder(Shard shard) {
        return shard.toBuilder()
                .clearHolder()
                .setOwnerEpoch(nextHolderEpoch(shard))
                .build();
    }

    /** Returns the epoch for the shard's next holder: greater than that of the last one. */
    static long nextHolderEpoch(Shard shard) {
        return shard.hasHolder()
                ? Math.max(shard.getOwnerEpoch(), shard.getHolder().getEpoch() + 1)
                : shard.getOwnerEpoch();
    }

    /**
     * Checks a write that is fenced by a shard. Returns an error if the options name a shard, and their fencing token
     * is not the current holder's epoch or the holder's lease has ended; otherwise null.
     */
    public static @Nullable ErrorDetail checkFencingToken(StoreView view, MutationOptions options) {
        String name = options.getFencingShard();
        if (name.isEmpty()) {
            return null;
        }
        Shard shard = SHARD.get(view, SHARD.ref(name));
        ShardHolder holder = shard == null ? ShardHolder.getDefaultInstance() : shard.getHolder();
        if (shard == null || holder.getEpoch() != options.getFencingToken()) {
            return Errors.ofField(
                    ErrorCode.STALE_FENCING_TOKEN,
                    "options.fencingToken",
                    "fencing token " + options.getFencingToken() + " is not valid: shard " + options.getFencingShard()
                            + " " + describeHolder(shard),
                    "Stop working on the shard, because this worker no longer holds it.");
        }
        return isHeld(view, shard)
                ? null
                : Errors.ofField(
                        ErrorCode.LEASE_EXPIRED,
                        "options.fencingToken",
                        "the lease under which " + holder.getNodeId() + " held shard " + name + " has ended",
                        "Stop working on the shard, and claim it again.");
    }

    private static String describeHolder(@Nullable Shard shard) {
        if (shard == null) {
            return "does not exist";
        }
        long epoch = shard.getHolder().getEpoch();
        return epoch == 0 ? "is not held by any worker" : "is now held with fencing token " + epoch;
    }
}
