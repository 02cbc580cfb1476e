package io.meshkit.domain.kernel;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.LogTimeRewind;
import io.meshkit.v1.StateRow;
import java.util.ArrayList;
import java.util.List;

/**
 * Maintains log time, the state machine's clock. It is the latest timestamp that a leader has put on a Raft log entry,
 * so it is the same on all replicas and does not normally go back (docs/adr/state-machine.md).
 *
 * <p>A leader with a wrong clock can push it far into the future, which an administrator repairs with a rewind. This
 * class records large forward jumps and rewinds, so that records are not removed too early and audit entries can still
 * be searched by time.
 */
public final class LogTime {
    /** A key that sorts before every record. After a rewind, the scan that repairs future timestamps starts here. */
    static final ByteString FIRST_KEY = ByteString.copyFrom(new byte[] {0});

    /** Smaller forward jumps are ignored, because they cannot make a valid record old enough to be removed. */
    private static final long JUMP_MS_MIN = DomainLimits.CERTIFICATE_KEPT_MS;

    /** How long a forward jump counts as recent, which gives an operator time to notice that it was wrong. */
    private static final long RECENT_JUMP_WINDOW_MS = 86_400_000;

    private LogTime() {}

    /** Advances log time to the leader's time, unless that is earlier, and records a large jump. */
    static void advance(StateCounters counters, long leaderTimeMs) {
        long fromMs = counters.timeMs;
        counters.timeMs = Math.max(leaderTimeMs, fromMs);
        long jumpMs = counters.timeMs - fromMs;
        if (counters.featureLevel >= FeatureLevel.DEADLINES
                && fromMs > 0
                && jumpMs > Math.max(JUMP_MS_MIN, recentJumpMs(counters))) {
            counters.jumpFromMs = fromMs;
            counters.jumpToMs = counters.timeMs;
        }
    }

    /**
     * Returns log time minus the largest recent forward jump. Expired records are removed according to this time,
     * because the jump may be wrong, and a rewind cannot restore removed records.
     */
    public static long timeWithoutRecentJumpMs(CommandContext context) {
        return context.timeMs() - recentJumpMs(context.counters());
    }

    private static long recentJumpMs(StateCounters counters) {
        return counters.timeMs - counters.jumpToMs < RECENT_JUMP_WINDOW_MS
                ? counters.jumpToMs - counters.jumpFromMs
                : 0;
    }

    /** Sets log time to an earlier time, and records that in the audit history. A later time changes nothing. */
    public static void rewind(CommandContext context, long timeMs) {
        StateCounters counters = context.counters();
        if (timeMs >= counters.timeMs) {
            return;
        }
        LogTimeRewind.Builder rewind =
                LogTimeRewind.newBuilder().setRevision(context.nextRevision()).setTimeMs(timeMs);
        if (counters.featureLevel >= FeatureLevel.DEADLINES) {
            rewind.setFromMs(counters.timeMs);
            // raisedAtMs, the time of the last restore or forced failover, must not lie in the future either.
            // FencingFloor derives it from epochBase if it is not stored.
            counters.raisedAtMs = Math.min(timeMs, FencingFloor.raisedAtMs(counters.raisedAtMs, counters.epochBase));
            counters.deadlineRepairCursor = FIRST_KEY;
            counters.jumpFromMs = 0;
            counters.jumpToMs = 0;
        }
        counters.timeMs = timeMs;
        // Restarts the sweep of expired deduplication entries, because new entries may sort before the sweep's cursor.
        counters.dedupeSweptKey = ByteString.EMPTY;
        List<LogTimeRewind> rewinds = new ArrayList<>(counters.rewinds);
        // Drops the rewinds that this one supersedes, and those whose earlier audit entries were all compacted.
        rewinds.removeIf(earlierRewind ->
                earlierRewind.getTimeMs() >= timeMs || earlierRewind.getRevision() <= counters.oldestAuditRevision);
        rewinds.add(rewind.build());
        counters.rewinds = List.copyOf(rewinds);
        context.forceAuditEntry();
    }

    /**
     * Returns by how much the clock was wrong when it produced a timestamp that lies in the future. If no recorded
     * rewind explains it, as for a record from another registry, returns how far it is ahead of log time.
     */
    public static long clockErrorMs(CommandContext context, long futureMs) {
        for (LogTimeRewind rewind : context.counters().rewinds.reversed()) {
            if (futureMs <= rewind.getFromMs()) {
                return rewind.getFromMs() - rewind.getTimeMs();
            }
        }
        return futureMs - context.timeMs();
    }

    /** Returns the record key at which the repair of future timestamps after a rewind resumes; empty if it is done. */
    public static ByteString deadlineRepairCursor(CommandContext context) {
        return context.counters().deadlineRepairCursor;
    }

    public static void deadlineRepairCursor(CommandContext context, ByteString key) {
        context.counters().deadlineRepairCursor = key;
    }

    /**
     * Returns the time of an audit entry for searches and retention, which never decreases from one entry to the next.
     * An entry that was dated in the future counts as written at the time to which log time was moved back.
     */
    public static Timestamp effectiveTime(StateRow state, AuditEntry entry) {
        for (LogTimeRewind rewind : state.getRewindsList()) {
            if (rewind.getRevision() > entry.getRevision()) {
                return Times.timestamp(Math.min(rewind.getTimeMs(), Times.unixMs(entry.getTime())));
            }
        }
        return entry.getTime();
    }
}
