package io.meshkit.raft.ratis;

import io.meshkit.raft.ApplyProgress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;

/**
 * A watchdog for a follower that receives messages from its leader but has stopped applying committed entries. It
 * reports this through a callback, which restarts the member: the data on disk is intact, so a restart clears a fault
 * in the running process.
 *
 * <p>{@link #onAppend} runs on the Raft port's threads, and one background thread calls {@link #checkProgress} periodically.
 */
final class ProgressWatch {
    /**
     * How long the follower may apply nothing before it counts as stuck. This is far longer than any entry takes. Time
     * spent downloading a snapshot does not count.
     */
    static final long STUCK_MS = 15_000;

    /**
     * How long without a heartbeat (sent every half second) before the leader counts as silent. A follower of a silent
     * leader is not considered stuck.
     */
    private static final long LEADER_SILENCE_MS = 5_000;

    private final ApplyProgress progress;
    private final BooleanSupplier isDelayExpected;
    private final Consumer<String> onStuck;
    private volatile long leaderCommitIndex = -1;
    private volatile boolean appendReceived;
    private volatile boolean isStuck;
    private long lastAppendNanos;
    private long lastAppliedIndex = -1;
    private long stalledSinceNanos;
    private boolean isBehind;

    /**
     * @param isDelayExpected true while a snapshot is being downloaded or the disk has stalled, when a restart would
     *     not help
     */
    ProgressWatch(ApplyProgress progress, BooleanSupplier isDelayExpected, Consumer<String> onStuck) {
        this.progress = progress;
        this.isDelayExpected = isDelayExpected;
        this.onStuck = onStuck;
    }

    /** Records an append or heartbeat from the leader. */
    void onAppend(AppendEntriesRequestProto append) {
        leaderCommitIndex = append.getLeaderCommit();
        appendReceived = true;
    }

    void checkProgress(long nowNanos) {
        long applied = progress.applied().index();
        if (appendReceived) {
            appendReceived = false;
            lastAppendNanos = nowNanos;
        }
        boolean isLeaderSilent = nowNanos - lastAppendNanos > TimeUnit.MILLISECONDS.toNanos(LEADER_SILENCE_MS);
        if (applied != lastAppliedIndex
                || applied >= leaderCommitIndex
                || isLeaderSilent
                || isDelayExpected.getAsBoolean()) {
            lastAppliedIndex = applied;
            isBehind = false;
            isStuck = false;
        } else if (!isBehind) {
            isBehind = true;
            stalledSinceNanos = nowNanos;
        } else if (!isStuck && nowNanos - stalledSinceNanos >= TimeUnit.MILLISECONDS.toNanos(STUCK_MS)) {
            isStuck = true;
            onStuck.accept(describe());
        }
    }

    Optional<String> problemDescription() {
        return isStuck ? Optional.of(describe()) : Optional.empty();
    }

    private String describe() {
        return "it has applied nothing for " + STUCK_MS / 1000 + " s: it is at log index "
                + progress.applied().index() + ", but the leader has committed " + leaderCommitIndex;
    }
}
