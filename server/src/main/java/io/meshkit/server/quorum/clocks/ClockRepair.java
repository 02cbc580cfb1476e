package io.meshkit.server.quorum.clocks;

import com.codahale.metrics.MetricRegistry;
import com.google.protobuf.util.Durations;
import io.meshkit.api.RegistryException;
import io.meshkit.api.RequestIds;
import io.meshkit.domain.Commands;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.validation.Times;
import io.meshkit.raft.Replica;
import io.meshkit.server.quorum.proposals.LeaderProposals;
import io.meshkit.server.quorum.proposals.ReadBarrier;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.RpcHandlers;
import io.meshkit.server.runtime.clock.CheckedClock;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.RepairClockRequest;
import io.meshkit.v1.RepairClockResponse;
import io.meshkit.v1.RewindLogTimeRequest;
import java.time.Instant;
import java.util.concurrent.TimeUnit;

/**
 * Handles {@code RepairClock}, with which an administrator recovers from a wrong clock. It makes all members adopt the
 * system time of the majority. If log time (the timestamp of Raft entries, which normally never decreases) is ahead of
 * that system time, the repair also moves log time back. Its gauges show when a repair is needed. Thread-safe; blocks.
 */
public record ClockRepair(MemberClocks clocks, Replica replica, LeaderProposals proposals, ReadBarrier barrier) {

    public void addTo(RpcHandlers rpcs) {
        rpcs.on(
                RepairClockRequest.class,
                (request, principal, deadline) -> repair(request, principal.name(), deadline));
    }

    public void register(MetricRegistry metrics) {
        metrics.gauge("meshkit_clock_offset_seconds", () -> () -> clocks.clock().offsetMs() / 1000);
        metrics.gauge(
                "meshkit_log_time_ahead_seconds",
                () -> () -> Math.max(0, logTimeMs() - clocks.clock().millis()) / 1000);
    }

    private RepairClockResponse repair(RepairClockRequest request, String principal, Deadline deadline) {
        long arrivedNanos = clocks.clock().nanos();
        // Wait until this node has applied all committed entries, so that its log time is current.
        barrier.confirm(deadline);
        long timeMs = majoritySystemTime();
        long waitedMs = TimeUnit.NANOSECONDS.toMillis(clocks.clock().nanos() - arrivedNanos);
        if (request.hasTime() && !CheckedClock.agree(Times.unixMs(request.getTime()) + waitedMs, timeMs)) {
            throw RegistryException.precondition(
                    "cannot repair the clock: the members' system clocks show " + Instant.ofEpochMilli(timeMs)
                            + ", but the caller's shows " + Instant.ofEpochMilli(Times.unixMs(request.getTime())),
                    "Correct the clocks that are wrong, then repeat the command.");
        }
        long aheadMs = logTimeMs() - timeMs;
        boolean needsRewind = aheadMs > CheckedClock.TOLERANCE_MS;

        RepairClockResponse.Builder response = RepairClockResponse.newBuilder().setTime(Times.timestamp(timeMs));
        if (needsRewind) {
            response.setLogTimeMovedBack(Durations.fromMillis(aheadMs));
        }
        if (!request.getOptions().getDryRun()) {
            // Set the clocks first, or the leader's next entry would move log time forward again. setAll returns the
            // members that it could not reach.
            clocks.setAll(timeMs).forEach(member -> response.addUnreachable(member.value()));
            if (needsRewind) {
                rewind(request.getOptions(), principal, deadline);
            }
        }
        return response.build();
    }

    private long majoritySystemTime() {
        ClockReadings readings = clocks.read();
        return readings.majoritySystemTime()
                .orElseThrow(() -> RegistryException.precondition(
                        "cannot repair the clock: no majority of the members reports the same system time",
                        "Correct their clocks, and start or upgrade the members that do not answer. To find them,"
                                + " run: omnirelay doctor"));
    }

    private void rewind(MutationOptions callerOptions, String principal, Deadline deadline) {
        RewindLogTimeRequest request = RewindLogTimeRequest.newBuilder()
                .setOptions(MutationOptions.newBuilder()
                        .setRequestId(RequestIds.next("rewind"))
                        .setReason(callerOptions.getReason())
                        .setChangeTicket(callerOptions.getChangeTicket()))
                .setTimeMs(clocks.clock().millis())
                .build();
        CommandOutcome outcome = proposals.submit(Commands.wrapAsSystem(request, principal), deadline);
        if (outcome.hasRejection()) {
            throw new RegistryException(outcome.getRejection());
        }
    }

    private long logTimeMs() {
        return replica.read(StateMeta::lastAppliedTimeMs);
    }
}
