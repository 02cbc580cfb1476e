package io.meshkit.domain.kernel;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.LogTimeRewind;
import io.meshkit.v1.StateRow;
import java.util.ArrayList;
import java.util.List;

/** Moves log time back, and orders audit entries by time in spite of that (ADR-0004). */
public final class LogTime {
    private LogTime() {}

    /** Sets log time to an earlier time, and records that in the audit history. A later time changes nothing. */
    public static void rewind(CommandContext context, long timeMs) {
        StateCounters counters = context.counters();
        if (timeMs >= counters.timeMs) {
            return;
        }
        counters.timeMs = timeMs;
        // New outcomes expire before the place where the last sweep has stopped.
        counters.dedupeSweptKey = ByteString.EMPTY;
        List<LogTimeRewind> rewinds = new ArrayList<>(counters.rewinds);
        rewinds.removeIf(earlier -> earlier.getTimeMs() >= timeMs || earlier.getRevision() <= counters.auditOldest);
        rewinds.add(LogTimeRewind.newBuilder()
                .setRevision(context.nextRevision())
                .setTimeMs(timeMs)
                .build());
        counters.rewinds = List.copyOf(rewinds);
        context.event();
    }

    /**
     * The time of an audit entry for searches and retention, which never decreases from one entry to the next. An entry
     * that was dated in the future counts as written at the time to which log time was moved back.
     */
    public static Timestamp of(StateRow state, AuditEntry entry) {
        for (LogTimeRewind rewind : state.getRewindsList()) {
            if (rewind.getRevision() > entry.getRevision()) {
                return Times.timestamp(Math.min(rewind.getTimeMs(), Times.unixMs(entry.getTime())));
            }
        }
        return entry.getTime();
    }
}
