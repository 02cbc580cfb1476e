package io.meshkit.server.quorum.clocks;

import io.meshkit.api.RegistryException;
import io.meshkit.domain.StateMeta;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.Replica;
import io.meshkit.server.quorum.status.LeadershipTransfer;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.clock.CheckedClock;
import io.meshkit.server.runtime.clock.ClockWarnings;
import io.meshkit.server.runtime.lifecycle.BackgroundLoop;
import io.meshkit.v1.TransferLeadershipRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A background thread that compares this node's clock with those of the other members, and keeps the node on the time
 * of the majority. The node's time comes from a {@link CheckedClock}, which follows the system clock but ignores large
 * jumps. If only this node's system clock has jumped, the node also gives up the Raft leadership. If the system clocks
 * of a majority show the same jump for {@link #JUMP_WAIT}, it is accepted as a correction on all members.
 */
public final class ClockWatch implements AutoCloseable {
    static final Duration JUMP_WAIT = Duration.ofMinutes(10);

    private static final Logger LOG = LoggerFactory.getLogger(ClockWatch.class);
    private static final long TICK_MS = 500;
    private static final long COMPARE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
    /**
     * How long to skip comparisons after this node's time was set. The members' clocks are set one by one, so a
     * majority may still report the old time.
     */
    private static final Duration QUIET_PERIOD_AFTER_SET = Duration.ofSeconds(10);

    private static final long TRANSFER_TIMEOUT_MS = 2_000;

    private final MemberClocks clocks;
    private final CheckedClock clock;
    private final Replica replica;
    private final LeadershipTransfer leadership;
    private final BackgroundLoop loop = new BackgroundLoop("clock-watch", this::tick);
    /** Whether a majority has agreed with this node's time since it started. */
    private boolean confirmed;

    private long lastComparisonNanos;
    private long reportedOffsetMs;
    private OptionalLong jumpedAtNanos = OptionalLong.empty();

    private ClockWatch(MemberClocks clocks, Replica replica, LeadershipTransfer leadership) {
        this.clocks = clocks;
        this.clock = clocks.clock();
        this.replica = replica;
        this.leadership = leadership;
    }

    /** Compares the clocks once before it returns, so that a node that starts with a wrong clock does not use it. */
    public static ClockWatch start(MemberClocks clocks, Replica replica, LeadershipTransfer leadership) {
        ClockWatch watch = new ClockWatch(clocks, replica, leadership);
        long logTimeMs = watch.logTimeMs();
        watch.compare();
        if (logTimeMs > 0) {
            // Records the downtime since the last log entry as an unverified forward jump, because no monotonic clock
            // measured it.
            watch.clock.recordForwardStep(watch.clock.millis() - logTimeMs);
        }
        watch.loop.start();
        return watch;
    }

    private void tick() throws InterruptedException {
        try {
            Thread.sleep(TICK_MS);
            // Follows small corrections of the system clock. offsetMs() is nonzero while a jump is being ignored.
            clock.synchronize();
            if (!confirmed || clock.offsetMs() != 0 || clock.nanos() - lastComparisonNanos >= COMPARE_INTERVAL_NANOS) {
                compare();
            }
            logOffsetChange();
        } catch (RuntimeException e) {
            if (!loop.isClosed()) {
                LOG.error(
                        "Failed to compare the clocks of the members; will retry. Clock skew may go"
                                + " undetected meanwhile. If this repeats, report it as a bug",
                        e);
            }
        }
    }

    private void compare() {
        lastComparisonNanos = clock.nanos();
        ClockReadings readings = clocks.read();
        if (clock.wasSetWithin(QUIET_PERIOD_AFTER_SET)) {
            return;
        }
        long localTimeMs = readings.localReading().getTimeMs();
        OptionalLong majorityTime = readings.majorityTime();
        if (majorityTime.isPresent()) {
            confirmed = true;
            if (!CheckedClock.agree(majorityTime.getAsLong(), localTimeMs)) {
                clocks.set(majorityTime.getAsLong());
                return;
            }
        } else if (!confirmed) {
            // Without a majority, the earlier time is safer: it expires no data and does not advance the Raft log's
            // timestamps.
            OptionalLong earliestTime = readings.earliestPlausibleTime(logTimeMs());
            if (earliestTime.isPresent() && earliestTime.getAsLong() < localTimeMs - CheckedClock.TOLERANCE_MS) {
                clocks.set(earliestTime.getAsLong());
                return;
            }
        }
        // agree() allows a tolerance. If the system clock disagrees with the node's time, it has jumped. The jump is a
        // candidate for acceptance if a majority confirms it or, without a majority, no member contradicts it.
        if (CheckedClock.agree(readings.localReading().getSystemTimeMs(), localTimeMs)) {
            jumpedAtNanos = OptionalLong.empty();
        } else if (readings.supportsOwnSystemTime()) {
            acceptJumpIfPersistent();
        } else {
            jumpedAtNanos = OptionalLong.empty();
            transferLeadership(readings);
        }
    }

    private void acceptJumpIfPersistent() {
        if (jumpedAtNanos.isEmpty()) {
            jumpedAtNanos = OptionalLong.of(clock.nanos());
        } else if (clock.nanos() - jumpedAtNanos.getAsLong() >= JUMP_WAIT.toNanos()) {
            jumpedAtNanos = OptionalLong.empty();
            clocks.setAll(clock.systemMillis());
        }
    }

    private void transferLeadership(ClockReadings readings) {
        Optional<NodeId> successor = readings.voterWithCorrectClock();
        if (successor.isEmpty() || !replica.isLeader()) {
            return;
        }
        try {
            leadership.transferAsLeader(
                    TransferLeadershipRequest.newBuilder()
                            .setNode(successor.get().value())
                            .build(),
                    Deadline.inMs(TRANSFER_TIMEOUT_MS));
            LOG.warn(
                    "Transferred the leadership to {}, because this node's system clock is wrong. Check"
                            + " this host's time synchronization (NTP)",
                    successor.get());
        } catch (RegistryException e) {
            LOG.warn(
                    "This node's system clock is wrong, but {} did not take over the leadership: {}. This"
                            + " node ignores its system clock meanwhile; check this host's time synchronization"
                            + " (NTP)",
                    successor.get(),
                    e.getMessage());
        }
    }

    private void logOffsetChange() {
        long offsetMs = clock.offsetMs();
        if (offsetMs == 0) {
            jumpedAtNanos = OptionalLong.empty();
        }
        if (!CheckedClock.agree(offsetMs, reportedOffsetMs)) {
            reportedOffsetMs = offsetMs;
            ClockWarnings.systemClockWarning(clocks.self().value(), offsetMs)
                    .ifPresentOrElse(
                            warning -> LOG.warn("Clock skew detected: {}", warning),
                            () -> LOG.info("This node follows its system clock again"));
        }
    }

    /** Returns the timestamp of the last applied log entry, in Unix ms. */
    private long logTimeMs() {
        return replica.read(StateMeta::lastAppliedTimeMs);
    }

    @Override
    public void close() throws InterruptedException {
        loop.closeAndWait(TRANSFER_TIMEOUT_MS);
    }
}
