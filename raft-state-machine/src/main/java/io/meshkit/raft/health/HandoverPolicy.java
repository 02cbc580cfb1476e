package io.meshkit.raft.health;

import io.meshkit.api.internal.Quantities;
import io.meshkit.raft.DiskReport;
import io.meshkit.raft.DiskReport.State;
import io.meshkit.raft.DiskStatus;
import io.meshkit.raft.FollowerProgress;
import io.meshkit.raft.NodeId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a member with a slow disk or stuck replication should give up Raft leadership, and when it should avoid
 * being elected. {@link DiskMonitor} calls it on every tick and carries out the returned action.
 *
 * <p>A leader steps down only if the other voters form a majority without it, and their disk latency is much lower than
 * its own delay. That delay is the duration of a stalled operation, the latency of a slow disk, or the time for which
 * followers have responded to heartbeats without acknowledging entries.
 *
 * <p>Time advances only by ticks, so a paused process sees no delay. Deterministic, and not thread-safe.
 */
final class HandoverPolicy {
    static final long TICK_MS = 100;

    /** No disk below this latency counts as slow. */
    static final long SLOW_MS = 100;

    /** At this latency a disk is reported as slow even if all disks are equally slow. */
    static final long VERY_SLOW_MS = 1_000;

    /**
     * How long a member avoids leading after replication got stuck. It is a fixed time, because a member that is not
     * the leader cannot tell whether the problem is gone.
     */
    static final long BACKOFF_MIN_MS = 60_000;

    private static final long BACKOFF_MAX_MS = 16 * BACKOFF_MIN_MS;
    private static final long STALL_MIN_MS = 4_000;
    private static final int FASTER_FACTOR = 5;
    private static final long REPORT_EXPIRY_MS = 3_000;

    /**
     * The minimum time between leadership transfers in one term. A failed one blocks writes for an election timeout.
     */
    private static final long TRANSFER_RETRY_MS = 30_000;

    sealed interface Action {}

    record Transfer(NodeId target, String reason) implements Action {}

    /** Stops sending heartbeats, so that the others elect a leader. */
    record Resign(String reason) implements Action {}

    private record ReceivedReport(DiskReport report, long atMs) {}

    private final NodeId self;
    private final String dataDirectory;
    private final long electionMs;
    private final long stallMs;
    private final DiskLatency latency = new DiskLatency();
    private final Map<NodeId, ReceivedReport> reports = new HashMap<>();

    private long nowMs;
    private long blockedMs;
    private long leaderlessMs;
    /** Until this time, this member exchanges disk reports with the others. */
    private long exchangeUntilMs;

    private boolean slowerThanOthers;

    private long replicationProgress;
    private long replicationWaitMs;
    private long backoffMs;
    private long backoffUntilMs;

    private long transferTerm = -1;
    private long transferAtMs;
    private long resignedTerm = -1;

    /** @param electionMs the maximum election timeout */
    HandoverPolicy(NodeId self, String dataDirectory, long electionMs) {
        this.self = self;
        this.dataDirectory = dataDirectory;
        this.electionMs = electionMs;
        this.stallMs = Math.max(STALL_MIN_MS, 2 * electionMs);
    }

    void recordReport(NodeId member, DiskReport report) {
        reports.put(member, new ReceivedReport(report, nowMs));
    }

    /**
     * Advances the time by {@link #TICK_MS} and returns the action to take, if any.
     *
     * @param blockedMs how long the oldest unfinished disk operation has taken
     * @param syncMs how long the current or last sync has taken
     * @param lateMs how much later than planned this tick came
     */
    Optional<Action> tick(RaftView raft, long blockedMs, long syncMs, long lateMs) {
        nowMs += TICK_MS;
        this.blockedMs = blockedMs;
        latency.add(syncMs, lateMs);
        leaderlessMs = raft.knowsLeader() ? 0 : leaderlessMs + TICK_MS;
        reports.values().removeIf(entry -> nowMs - entry.atMs() > REPORT_EXPIRY_MS);
        updateReplicationWait(raft);

        // lowMs() is the 25th percentile of the sync latency in the last 10 s, so it is high only if the disk is
        // persistently slow.
        long delayMs = isStalled() ? blockedMs : latency.lowMs();
        // A stalled member may be unable to receive reports, so any follower that answers heartbeats counts as faster.
        Predicate<NodeId> hasFasterDisk =
                member -> isFaster(member, delayMs, isStalled() && isResponsive(raft, member));
        // After a process pause, this member's statistics may still include old slow syncs that have already aged out
        // of the other members' statistics. So the latency of the last second (currentMs) must be high too.
        boolean isStillSlow = isStalled() || Math.min(delayMs, latency.currentMs()) >= SLOW_MS;
        boolean othersAreFaster = isStillSlow && isMajority(raft, hasFasterDisk);
        // Once set, the flag stays set while this disk is slow and at least one member is still faster.
        slowerThanOthers = othersAreFaster
                || (slowerThanOthers
                        && delayMs >= SLOW_MS
                        && reports.keySet().stream().anyMatch(hasFasterDisk));

        Optional<Action> action = Optional.empty();
        if (raft.isLeader() && raft.term() != resignedTerm) {
            action = othersAreFaster ? stepDownForDisk(raft, hasFasterDisk, delayMs) : stepDownForReplication(raft);
        }
        if (delayMs >= SLOW_MS || Math.max(blockedMs, replicationWaitMs) >= VERY_SLOW_MS || avoidsLeading()) {
            exchangeUntilMs = nowMs + REPORT_EXPIRY_MS;
        }
        return action;
    }

    private void updateReplicationWait(RaftView raft) {
        // The sum changes whenever the term, the commit index or any follower's match index advances.
        long progress = raft.term()
                + raft.committedIndex()
                + raft.followers().stream()
                        .mapToLong(FollowerProgress::matchIndex)
                        .sum();
        boolean isReplicationWaiting = raft.isLeader()
                && raft.flushedIndex() > raft.committedIndex()
                && progress == replicationProgress
                && isMajority(raft, member -> isResponsive(raft, member));
        replicationWaitMs = isReplicationWaiting ? replicationWaitMs + TICK_MS : 0;
        replicationProgress = progress;
    }

    private Optional<Action> stepDownForDisk(RaftView raft, Predicate<NodeId> hasFasterDisk, long delayMs) {
        String reason = isStalled()
                ? "the disk of " + dataDirectory + " has not responded for " + Quantities.formatMs(delayMs)
                : "the disk of " + dataDirectory + " takes " + Quantities.formatMs(delayMs)
                        + " to sync, much longer than the disks of a majority of the members";
        long sinceTransferMs = transferTerm == raft.term() ? nowMs - transferAtMs : Long.MAX_VALUE;
        if (sinceTransferMs >= TRANSFER_RETRY_MS) {
            Optional<NodeId> target = raft.followers().stream()
                    .filter(follower -> raft.voters().getFirst().contains(follower.member()))
                    .filter(follower -> hasFasterDisk.test(follower.member()) && canLead(raft, follower.member()))
                    .max(Comparator.comparingLong(FollowerProgress::matchIndex))
                    .map(FollowerProgress::member);
            if (target.isPresent()) {
                transferTerm = raft.term();
                transferAtMs = nowMs;
                return Optional.of(new Transfer(target.get(), reason));
            }
        }
        return isStalled() && sinceTransferMs >= electionMs ? resign(raft, reason) : Optional.empty();
    }

    /** Resigns if replication is stuck. A transfer cannot work, because no follower has all entries. */
    private Optional<Action> stepDownForReplication(RaftView raft) {
        if (replicationWaitMs < stallMs + electionMs / 2
                || nowMs < backoffUntilMs
                || !isMajority(raft, member -> isFaster(member, replicationWaitMs, true) && canLead(raft, member))) {
            return Optional.empty();
        }
        boolean isRepeatedFailure = backoffMs > 0 && nowMs - backoffUntilMs < 2 * BACKOFF_MAX_MS;
        backoffMs = isRepeatedFailure ? Math.min(2 * backoffMs, BACKOFF_MAX_MS) : BACKOFF_MIN_MS;
        backoffUntilMs = nowMs + backoffMs;
        return resign(
                raft,
                "its followers answer heartbeats, but have acknowledged no entry for "
                        + Quantities.formatMs(replicationWaitMs)
                        + "; check whether the network drops large packets from this node");
    }

    private Optional<Action> resign(RaftView raft, String reason) {
        resignedTerm = raft.term();
        return Optional.of(new Resign(reason));
    }

    /** Returns true if the member's disk is not stalled and is at least FASTER_FACTOR times faster than this delay. */
    private boolean isFaster(NodeId member, long delayMs, boolean resultWithoutReport) {
        DiskReport report = reportOf(member);
        return report == null
                ? resultWithoutReport
                : report.state() != State.STALLED && report.delayMs() <= delayMs / FASTER_FACTOR;
    }

    private boolean canLead(RaftView raft, NodeId member) {
        DiskReport report = reportOf(member);
        return isResponsive(raft, member) && (report == null || !report.avoidsLeading());
    }

    private @Nullable DiskReport reportOf(NodeId member) {
        ReceivedReport entry = reports.get(member);
        return entry == null ? null : entry.report();
    }

    private boolean isResponsive(RaftView raft, NodeId member) {
        return raft.followers().stream()
                .anyMatch(follower -> follower.member().equals(member) && follower.silentMs() < electionMs);
    }

    /** Whether the other voters that pass the test are a majority of every configuration. */
    private boolean isMajority(RaftView raft, Predicate<NodeId> condition) {
        Predicate<NodeId> countsTowardsMajority = member -> !member.equals(self) && condition.test(member);
        return raft.voters().stream()
                .allMatch(
                        voters -> voters.stream().filter(countsTowardsMajority).count() > voters.size() / 2);
    }

    private boolean isStalled() {
        return blockedMs >= stallMs;
    }

    private boolean avoidsLeading() {
        return isStalled() || slowerThanOthers || nowMs < backoffUntilMs;
    }

    /** Returns true if this member has a problem to report, or needs the disk reports of the others. */
    boolean needsExchange() {
        return nowMs < exchangeUntilMs;
    }

    /**
     * Returns true if this member should deny pre-votes to candidates that avoid leading. It turns false after a while
     * without a leader, because such a candidate may be the only one with all committed entries.
     */
    boolean prefersOtherCandidates() {
        return !avoidsLeading() && leaderlessMs < 2 * electionMs;
    }

    DiskStatus status() {
        boolean verySlow = latency.lowMs() >= VERY_SLOW_MS;
        State state = isStalled() ? State.STALLED : slowerThanOthers || verySlow ? State.SLOW : State.HEALTHY;
        Map<NodeId, DiskReport> otherReports = new HashMap<>();
        reports.forEach((member, entry) -> otherReports.put(member, entry.report()));
        // The report uses the 75th percentile of recent syncs (highMs). The two flags say whether this member is
        // unready, and whether it refuses calls.
        return new DiskStatus(
                new DiskReport(state, Math.max(blockedMs, latency.highMs()), avoidsLeading(), dataDirectory),
                Map.copyOf(otherReports),
                isStalled() || (slowerThanOthers && verySlow),
                isStalled() && slowerThanOthers);
    }
}
