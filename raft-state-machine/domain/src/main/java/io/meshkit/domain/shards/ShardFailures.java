package io.meshkit.domain.shards;

import com.google.protobuf.Duration;
import com.google.protobuf.Timestamp;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardFailure;
import io.meshkit.v1.WorkerDeparturesRow.Departure;

/**
 * The rules for a shard's last failure. A failed start is reported by the worker. A crash is inferred from an expired
 * lease, and counts against every shard that the worker held. The count rises only while each holder dies about as soon
 * after starting the shard as the one before, so a shard that crashes its workers soon stands out from the others.
 *
 * <p>These rules run when entries are applied, so changing one of their constants needs a new feature level.
 */
public final class ShardFailures {
    /** A crash later than this after the start says nothing about the shard. */
    private static final long SURVIVED_MS_MAX = 60_000;
    /** After a quarantine, a crash counts for longer, because the shard is known to be suspect. */
    private static final long RELAPSE_MS = 300_000;

    /** A crash this soon after the start is rarely a coincidence. */
    private static final long QUICK_CRASH_MS = 5_000;

    private static final long OBSERVATION_MARGIN_MS = 1_000;

    /** This many failures in a row may be chance. With more, the shard or the worker that they share is at fault. */
    public static final int COINCIDENCES_MAX = 2;

    private ShardFailures() {}

    public static boolean isFailedStart(ShardFailure failure) {
        return failure.getKind() == ShardFailure.Kind.START;
    }

    /** Returns true if so many workers have failed to start the shard that the next failure says nothing about a worker. */
    public static boolean failsEverywhere(ShardFailure failure) {
        return isFailedStart(failure) && failure.getCount() > COINCIDENCES_MAX;
    }

    /** Returns true if the worker crashed while it started the shard, or soon after. */
    public static boolean isEarlyCrash(ShardFailure failure) {
        return failure.getKind() == ShardFailure.Kind.CRASH && Times.ms(failure.getSurvived()) <= SURVIVED_MS_MAX;
    }

    /** Returns how many more crashes the shard was involved in than chance explains. It is a suspect from 1 on. */
    public static int suspicion(ShardFailure failure) {
        if (failure.getKind() != ShardFailure.Kind.CRASH) {
            return 0;
        }
        return Math.max(0, failure.getCount() - (Times.ms(failure.getSurvived()) <= QUICK_CRASH_MS ? 1 : 2));
    }

    /** Returns how long a holder must stay alive to show that the shard did not cause the last crash. */
    public static long observationMs(ShardFailure failure) {
        return Math.min(SURVIVED_MS_MAX, 2 * Times.ms(failure.getSurvived()) + OBSERVATION_MARGIN_MS);
    }

    /** Returns true if the shard has no owner because it is suspected of crashing its workers. */
    public static boolean isQuarantined(Shard shard) {
        return Times.ms(shard.getLastFailure().getQuarantine()) > 0
                && shard.getOwnerNodeId().isEmpty();
    }

    /** Ends the quarantine. The count stays, so that one more crash brings it back. */
    public static Shard withoutQuarantine(Shard shard) {
        return shard.getLastFailure().hasQuarantine() ? withQuarantine(shard, Duration.getDefaultInstance()) : shard;
    }

    public static Shard withQuarantine(Shard shard, Duration length) {
        return shard.toBuilder()
                .setLastFailure(shard.getLastFailure().toBuilder().setQuarantine(length))
                .build();
    }

    /** Returns the shard after a worker has failed to start it. A retry on the same worker changes only the reason. */
    static Shard afterFailedStart(Shard shard, String nodeId, String reason, Timestamp now) {
        ShardFailure last = shard.getLastFailure();
        ShardFailure.Builder failure = isFailedStart(last) && last.getNodeId().equals(nodeId)
                ? last.toBuilder()
                : ShardFailure.newBuilder()
                        .setKind(ShardFailure.Kind.START)
                        .setNodeId(nodeId)
                        .setFailedAt(now)
                        .setCount(isFailedStart(last) ? last.getCount() + 1 : 1);
        return shard.toBuilder().setLastFailure(failure.setReason(reason)).build();
    }

    /** Returns the shard after a worker has started it. A crash is kept, because the next one may follow later. */
    static Shard afterStart(Shard shard) {
        return isFailedStart(shard.getLastFailure())
                ? shard.toBuilder().clearLastFailure().build()
                : shard;
    }

    /** Returns the shard after its holder has stopped in an orderly way. */
    static Shard afterCleanEnd(Shard shard, long nowMs) {
        ShardFailure last = shard.getLastFailure();
        boolean isCleared = last.getKind() == ShardFailure.Kind.CRASH
                && ShardHolders.servedMs(shard.getHolder(), nowMs) > observationMs(last);
        return isCleared
                ? shard.toBuilder()
                        .setLastFailure(last.toBuilder().clearCount().clearQuarantine())
                        .build()
                : shard;
    }

    /** Returns the shard after its holder's lease has expired. */
    static Shard afterCrash(Shard shard, Departure crash) {
        // The last keep-alive was one TTL before the expiry, and the next would have followed within a third of it.
        long survivedMsMin = ShardHolders.servedMs(shard.getHolder(), crash.getEndedAtMs() - crash.getLeaseTtlMs());
        ShardFailure last = shard.getLastFailure();
        boolean repeats = last.getKind() == ShardFailure.Kind.CRASH
                && survivedMsMin <= (last.hasQuarantine() ? RELAPSE_MS : observationMs(last));
        return shard.toBuilder()
                .setLastFailure(ShardFailure.newBuilder()
                        .setKind(ShardFailure.Kind.CRASH)
                        .setNodeId(crash.getNodeId())
                        .setFailedAt(Times.timestamp(crash.getEndedAtMs()))
                        .setCount(repeats ? last.getCount() + 1 : 1)
                        .setLeaseId(crash.getLeaseId())
                        .setSurvived(Times.duration(Math.max(0, survivedMsMin + crash.getLeaseTtlMs() / 3))))
                .build();
    }
}
