package io.meshkit.server.quorum.damage;

import io.meshkit.raft.Membership;
import io.meshkit.raft.NodeId;

/**
 * Decides when a member scrubs, that is, verifies the checksums of its files. Wall-clock time is divided into
 * intervals, and each interval into one slot per member. A member scrubs in its own slot, so that members do not scrub
 * together and a restart does not postpone a scrub.
 *
 * @param intervalMs the time between a member's scrubs; 0 disables them
 * @param memberIndex this member's index among the members sorted by id
 * @param memberCount the number of members
 */
public record ScrubSchedule(long intervalMs, int memberIndex, int memberCount) {
    /** The delay between members that start together and have all missed their slots. */
    private static final long CATCH_UP_STEP_MS = 120_000;

    public static ScrubSchedule of(long intervalMs, NodeId self, Membership membership) {
        long memberIndex = membership.members().stream()
                .filter(member -> member.id().value().compareTo(self.value()) < 0)
                .count();
        return new ScrubSchedule(
                intervalMs, (int) memberIndex, Math.max(1, membership.members().size()));
    }

    /**
     * Returns true if no scrub has succeeded since this member's latest slot began, and the member has been idle for
     * its catch-up delay. That delay grows with the member's index, which staggers members that start together.
     *
     * @param lastSuccessMs when the last scrub succeeded, in Unix ms; 0 if none has
     * @param idleMs the time since the node started or a scrub ended
     */
    boolean isDue(long nowMs, long lastSuccessMs, long idleMs) {
        if (intervalMs == 0) {
            return false;
        }
        long slotLengthMs = intervalMs / memberCount;
        long slotStartMs = nowMs - Math.floorMod(nowMs - memberIndex * slotLengthMs, intervalMs);
        // A last success in the future was recorded while the clock was wrong, so it does not count.
        boolean missed = lastSuccessMs < slotStartMs || lastSuccessMs > nowMs;
        return missed && idleMs >= (memberIndex + 1) * Math.min(CATCH_UP_STEP_MS, slotLengthMs / 2);
    }
}
