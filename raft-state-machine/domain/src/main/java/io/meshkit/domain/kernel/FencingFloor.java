package io.meshkit.domain.kernel;

import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.RegistryCounters;
import io.meshkit.v1.StateRow;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Computes the number from which revisions, lease ids, fencing tokens and epochs continue after a restore, a recovery
 * or a forced failover. The replaced registry may have issued numbers that are unknown here, and the new ones must be
 * higher for fencing to work.
 *
 * <p>The floor is the current time in Unix microseconds. No registry issues a number every microsecond, so its counters
 * stay below that value, however often it was restored before (docs/adr/disaster-recovery.md).
 */
public final class FencingFloor {
    /** The highest floor. It leaves decades of writes below 2^53, the limit of exact integers in JSON readers. */
    public static final long MAX = 8_000_000_000_000_000L;

    static final long MICROS_PER_MS = 1_000;

    /** One day in microseconds: the margin added if the replaced registry's clock was ahead of ours. */
    private static final long UNKNOWN_AGE_MARGIN = 86_400_000 * MICROS_PER_MS;

    private FencingFloor() {}

    /**
     * Returns the floor for replacing a registry. It exceeds the current time only if that registry's counters may do
     * so, because a clock was wrong.
     *
     * @param replacedCounters the last known counters of the replaced registry, and when they were read
     */
    public static long compute(CommandContext context, RegistryCounters replacedCounters) {
        return compute(context, replacedCounters, context.timeMs());
    }

    /** Like {@link #compute(CommandContext, RegistryCounters)}, but uses the given time instead of log time. */
    public static long compute(CommandContext context, RegistryCounters replacedCounters, long nowMs) {
        long elapsedMs =
                replacedCounters.hasTime() ? Math.clamp(nowMs - Times.unixMs(replacedCounters.getTime()), 0, nowMs) : 0;
        // An upper bound for the replaced counters by now: they grow by at most one per microsecond.
        long highestPossible = Math.min(highestCounter(replacedCounters), MAX) + elapsedMs * MICROS_PER_MS;
        long aheadMs = Times.unixMs(replacedCounters.getTime()) - nowMs;
        if (aheadMs > 0
                && highestPossible > nowMs * MICROS_PER_MS
                && context.featureLevel() >= FeatureLevel.DEADLINES) {
            // The counters were read at a time that is in our future, so it is unknown how long they have grown since.
            // Add a margin of a half to a whole day, which grows as our clock catches up, so that a later floor is
            // higher.
            //
            // The feature level ensures that all members run a release that adds this margin.
            highestPossible += UNKNOWN_AGE_MARGIN - Math.min(aheadMs, UNKNOWN_AGE_MARGIN / 2);
        }
        return Math.max(compute(context.counters(), nowMs), highestPossible + 1);
    }

    /** Computes the floor from the clock and the state's own counters. */
    static long compute(StateCounters counters) {
        return compute(counters, counters.timeMs);
    }

    private static long compute(StateCounters counters, long nowMs) {
        return Math.max(nowMs * MICROS_PER_MS, highestCounter(counters.issuedCounters()) + 1);
    }

    /** Returns true if the floor comes from counters that a wrong clock has moved ahead of the given time. */
    public static boolean isAheadOfClock(long floor, long nowMs) {
        return floor > nowMs * MICROS_PER_MS;
    }

    /**
     * Returns an upper bound on a quorum's fencing tokens and epochs, or 0 if it has never granted a lease and never
     * taken the place of another registry.
     */
    public static long highestIssued(RegistryCounters counters) {
        return counters.getGrant() == 0 && counters.getEpochBase() == 0 ? 0 : highestCounter(counters);
    }

    /** Returns a number that all future fencing tokens and shard epochs of a quorum exceed. */
    public static long issuesAbove(RegistryCounters counters) {
        return Math.min(counters.getGrant(), counters.getEpochBase());
    }

    /** Returns when the counters were last raised to a floor, in Unix ms; a time long ago if they never were. */
    public static long raisedAtMs(StateRow state) {
        return raisedAtMs(state.getRaisedAtMs(), state.getEpochBase());
    }

    /**
     * Returns the stored time. Older releases (below feature level 4) stored none, so it is then derived from
     * {@code epochBase}, the last floor, which is a time in microseconds.
     */
    static long raisedAtMs(long storedMs, long epochBase) {
        return storedMs > 0 ? storedMs : epochBase / MICROS_PER_MS;
    }

    /** Returns an error if the floor exceeds {@link #MAX}, otherwise null. */
    public static @Nullable ErrorDetail checkNotTooHigh(long floor) {
        return floor <= MAX ? null : revisionTooHigh(floor);
    }

    private static long highestCounter(RegistryCounters counters) {
        // "Grant" is the last lease id or fencing token, and "epoch base" the number above which shard epochs continue.
        return LongStream.of(
                        counters.getRevision(),
                        counters.getGrant(),
                        counters.getEpochBase(),
                        counters.getModRevision(),
                        counters.getFailoverEpoch())
                .reduce(0, Math::max);
    }

    private static ErrorDetail revisionTooHigh(long floor) {
        return Errors.precondition(
                "cannot restore or recover: revisions would continue at " + floor
                        + ", which is too close to the maximum of 2^53",
                "New revisions start at the current time in microseconds, or above those of the backup. Check this"
                        + " machine's clock, and the revision and time of the backup.");
    }
}
