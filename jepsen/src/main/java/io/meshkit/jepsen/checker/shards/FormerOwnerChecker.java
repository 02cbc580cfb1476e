package io.meshkit.jepsen.checker.shards;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.meshkit.jepsen.checker.Attempt;
import io.meshkit.jepsen.checker.Checker;
import io.meshkit.jepsen.checker.Findings;
import io.meshkit.jepsen.checker.JsonFields;
import io.meshkit.jepsen.history.History;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks in a fault test's history that the registry fences off a shard's former owners. Each worker holds a shard
 * under its own owner epoch, a fencing token that it sends with its writes.
 *
 * <p>In revision order, the epochs of accepted writes and of reads must never decrease. Only one worker may write under
 * an epoch, and a write that begins after a successor has started working must be rejected. In the history, the
 * ownership workload's operations are {@code own-write} and {@code own-read}, and {@code rev} is their revision.
 */
public final class FormerOwnerChecker extends Checker {
    private static final String WRITES = "accepted writes";

    public FormerOwnerChecker() {
        // The verdict is VALID only if at least one write was checked.
        super("former-owners-refused", WRITES);
    }

    @Override
    protected void check(History history, Findings findings) {
        TreeMap<String, List<Attempt>> byShard = new TreeMap<>();
        for (Attempt attempt : Attempt.fromHistory(history)) {
            boolean isWrite = attempt.opName().equals("own-write");
            if (isWrite && attempt.isFail()) {
                findings.count("refused writes", 1);
            }
            if (attempt.isOk()
                    && attempt.longDetail("rev") != null
                    && (isWrite || attempt.opName().equals("own-read"))) {
                byShard.computeIfAbsent(attempt.key(), unusedKey -> new ArrayList<>())
                        .add(attempt);
            }
        }
        // A work period is a time span in which one worker reported working on a shard, under one epoch.
        TreeMap<String, List<WorkPeriod>> workPeriods = WorkPeriod.byShard(history);
        byShard.forEach((shard, attempts) -> {
            checkEpochOrder(findings, shard, attempts);
            checkNoWriteAfterSuccessor(findings, shard, attempts, workPeriods.getOrDefault(shard, List.of()));
        });
    }

    /**
     * Checks that epochs never decrease. A read sorts after the write with the same revision, whose result it shows.
     */
    private static void checkEpochOrder(Findings findings, String shard, List<Attempt> attempts) {
        attempts.sort(Comparator.comparingLong(FormerOwnerChecker::revision).thenComparing(Attempt::isRead));
        Attempt previousAttempt = null;
        Map<Long, Attempt> firstWriteByEpoch = new HashMap<>();
        for (Attempt attempt : attempts) {
            Long epoch = epoch(attempt);
            if (epoch == null) {
                continue; // Nobody held the shard.
            }
            if (!attempt.isRead()) {
                findings.count(WRITES, 1);
                checkSingleWriter(findings, shard, attempt, epoch, firstWriteByEpoch.putIfAbsent(epoch, attempt));
            }
            Long previousEpoch = previousAttempt == null ? null : epoch(previousAttempt);
            if (previousAttempt != null && previousEpoch != null && epoch < previousEpoch) {
                findings.violation(
                        attempt.isRead()
                                ? "the epoch of shard " + shard + " decreased"
                                : "a former owner of shard " + shard + " has written: "
                                        + attempt.stringDetail("worker"),
                        Attempt.events(previousAttempt, attempt),
                        "epoch " + previousEpoch + " was in force at revision " + revision(previousAttempt) + ", epoch "
                                + epoch + " at revision " + revision(attempt));
            } else {
                previousAttempt = attempt;
            }
        }
    }

    private static void checkSingleWriter(
            Findings findings, String shard, Attempt attempt, long epoch, @Nullable Attempt firstWrite) {
        String worker = String.valueOf(attempt.stringDetail("worker"));
        if (firstWrite != null && !worker.equals(firstWrite.stringDetail("worker"))) {
            findings.violation(
                    "one epoch of shard " + shard + " has two owners: " + firstWrite.stringDetail("worker") + " and "
                            + worker,
                    Attempt.events(firstWrite, attempt),
                    "both have written under epoch " + epoch);
        }
    }

    private static void checkNoWriteAfterSuccessor(
            Findings findings, String shard, List<Attempt> attempts, List<WorkPeriod> workPeriods) {
        for (Attempt attempt : attempts) {
            Long epoch = epoch(attempt);
            if (attempt.isRead() || epoch == null) {
                continue;
            }
            for (WorkPeriod period : workPeriods) {
                if (period.epoch() > epoch
                        && period.fromNanos() < attempt.invocation().timeNanos()) {
                    List<io.meshkit.jepsen.history.Event> events = new ArrayList<>(attempt.events());
                    events.add(period.first());
                    events.sort(Comparator.comparingLong(io.meshkit.jepsen.history.Event::index));
                    findings.violation(
                            "a write by a former owner of shard " + shard + " was accepted: "
                                    + attempt.stringDetail("worker"),
                            events,
                            period.worker() + " already worked on it under epoch " + period.epoch()
                                    + " when the write under epoch " + epoch + " began");
                    break;
                }
            }
        }
    }

    private static long revision(Attempt attempt) {
        Long revision = attempt.longDetail("rev");
        return revision == null ? 0 : revision;
    }

    /** Returns the epoch of a write, or of the holder that a read returned; null if there was no holder. */
    private static @Nullable Long epoch(Attempt attempt) {
        if (!attempt.isRead()) {
            return attempt.longDetail("epoch");
        }
        JsonElement readResult = attempt.operation().value();
        return readResult instanceof JsonObject holder ? JsonFields.asNumber(holder.get("epoch")) : null;
    }
}
