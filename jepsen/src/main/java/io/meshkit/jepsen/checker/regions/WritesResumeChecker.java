package io.meshkit.jepsen.checker.regions;

import io.meshkit.jepsen.checker.Attempt;
import io.meshkit.jepsen.checker.Checker;
import io.meshkit.jepsen.checker.EventFormatter;
import io.meshkit.jepsen.checker.Findings;
import io.meshkit.jepsen.checker.regions.ReplicationHistory.Promotion;
import io.meshkit.jepsen.history.Event;
import io.meshkit.jepsen.history.History;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Checks in the history of a multi-region fault test that, after each failover, the registry's Java client writes to
 * the new primary region without being reconfigured. Each failover starts a new epoch, so a write's epoch shows which
 * primary accepted it.
 *
 * <p>It also reports the interruption: for a planned failover the longest gap between acknowledgements, and for a
 * forced one the time since the command. No limit is enforced, because these times depend on the machine.
 */
public final class WritesResumeChecker extends Checker {
    private static final String CLIENT_WRITES = "writes of the one client";

    public WritesResumeChecker() {
        super("writes-resume", CLIENT_WRITES);
    }

    @Override
    protected void check(History history, Findings findings) {
        ReplicationHistory replication = new ReplicationHistory(history);
        List<AcknowledgedWrite> writes = new ArrayList<>();
        for (Attempt attempt : Attempt.fromHistory(history)) {
            // Only writes "via" the SDK client that must follow the failover by itself count.
            Event response = attempt.completion();
            if (response != null && attempt.isOk() && "sdk".equals(attempt.stringDetail("via"))) {
                replication.changesMadeBy(attempt).stream()
                        .mapToLong(change -> change.after().epoch())
                        .max()
                        .ifPresent(epoch -> writes.add(new AcknowledgedWrite(response.timeNanos(), epoch)));
            }
        }
        writes.sort(Comparator.comparingLong(AcknowledgedWrite::nanos));
        findings.count(CLIENT_WRITES, writes.size());
        for (Promotion promotion : replication.promotions.values()) {
            Event command = promotion.command();
            if (command != null && !writes.isEmpty()) {
                checkFailover(findings, writes, promotion, command);
            }
        }
    }

    private record AcknowledgedWrite(long nanos, long epoch) {}

    private static void checkFailover(
            Findings findings, List<AcknowledgedWrite> writes, Promotion promotion, Event command) {
        long previousAckNanos = command.timeNanos();
        long longestGapNanos = 0;
        for (AcknowledgedWrite write : writes) {
            if (write.nanos() > command.timeNanos()) {
                longestGapNanos = Math.max(longestGapNanos, write.nanos() - previousAckNanos);
            }
            previousAckNanos = write.nanos();
            if (write.epoch() >= promotion.epoch()) {
                String counterName = String.format(
                        Locale.ROOT,
                        "epoch %03d (%s) ms %s",
                        promotion.epoch(),
                        EventFormatter.abbreviate(command.value()),
                        promotion.forced() ? "from force to a write" : "of pause");
                findings.count(
                        counterName,
                        TimeUnit.NANOSECONDS.toMillis(
                                promotion.forced() ? write.nanos() - command.timeNanos() : longestGapNanos));
                return;
            }
        }
        findings.violation(
                "the client never wrote at the new primary",
                List.of(promotion.event()),
                "nothing was acknowledged under epoch " + promotion.epoch() + " or later");
    }
}
