package io.meshkit.domain.shards;

import static io.meshkit.domain.shards.ShardKind.SHARD;
import static io.meshkit.domain.workers.WorkerKind.WORKER;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.LeaseRows;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardHolder;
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
        return withAwaitsClaim(
                after,
                !owner.isEmpty()
                        && !owner.equals(after.getHolder().getNodeId())
                        && WORKER.exists(context.view(), WORKER.ref(after.getNamespace(), owner)));
    }

    static Shard withAwaitsClaim(Shard shard, boolean awaits) {
        return shard.toBuilder()
                .setHolder(shard.getHolder().toBuilder().setAwaitsClaim(awaits))
                .build();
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
            return ShardErrors.staleEpoch(options, shard);
        }
        return isHeld(view, shard) ? null : ShardErrors.holderLeaseExpired(holder, name);
    }
}
