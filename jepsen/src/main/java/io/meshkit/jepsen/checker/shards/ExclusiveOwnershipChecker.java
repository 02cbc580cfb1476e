package io.meshkit.jepsen.checker.shards;

import io.meshkit.jepsen.checker.Checker;
import io.meshkit.jepsen.checker.Findings;
import io.meshkit.jepsen.history.History;
import java.util.List;
import java.util.Locale;

/**
 * Checks in a fault test's history that no two worker processes ever worked on the same shard at the same time. The
 * workers record their periods of work on a clock that all processes of the machine share. Each period has an epoch, a
 * number that grows whenever the shard changes hands.
 */
public final class ExclusiveOwnershipChecker extends Checker {
    private static final String WORK_PERIODS = "periods of work on a shard";

    public ExclusiveOwnershipChecker() {
        // The verdict is valid only if at least one work period was checked.
        super("one-effective-owner", WORK_PERIODS);
    }

    @Override
    protected void check(History history, Findings findings) {
        // Each shard's periods are ordered by start time.
        WorkPeriod.byShard(history).forEach((shard, periods) -> checkNoOverlap(findings, shard, periods));
    }

    private static void checkNoOverlap(Findings findings, String shard, List<WorkPeriod> periods) {
        WorkPeriod latestEnding = null;
        for (WorkPeriod period : periods) {
            findings.count(WORK_PERIODS, 1);
            if (latestEnding != null && !latestEnding.worker().equals(period.worker())) {
                findings.count("hand-overs", 1);
                if (period.fromNanos() < latestEnding.toNanos()) {
                    reportOverlap(findings, shard, latestEnding, period);
                }
            }
            if (latestEnding == null || period.toNanos() > latestEnding.toNanos()) {
                latestEnding = period;
            }
        }
    }

    private static void reportOverlap(
            Findings findings, String shard, WorkPeriod earlierPeriod, WorkPeriod laterPeriod) {
        long overlapNanos = Math.min(earlierPeriod.toNanos(), laterPeriod.toNanos()) - laterPeriod.fromNanos();
        findings.violation(
                "shard " + shard + " has two effective owners: " + earlierPeriod.worker() + " and "
                        + laterPeriod.worker(),
                List.of(earlierPeriod.last(), laterPeriod.first()).stream()
                        .sorted(java.util.Comparator.comparingLong(event -> event.index()))
                        .toList(),
                String.format(
                        Locale.ROOT,
                        "%s works on it until +%.3f ms under epoch %d, %s from +%.3f ms under epoch %d: %.3f"
                                + " ms of overlap",
                        earlierPeriod.worker(),
                        earlierPeriod.toNanos() / 1e6,
                        earlierPeriod.epoch(),
                        laterPeriod.worker(),
                        laterPeriod.fromNanos() / 1e6,
                        laterPeriod.epoch(),
                        overlapNanos / 1e6));
    }
}
