package io.meshkit.server.quorum.clocks;

import io.grpc.MethodDescriptor;
import io.meshkit.api.RegistryException;
import io.meshkit.internal.v1.ClockNodeServiceGrpc;
import io.meshkit.internal.v1.ClockReading;
import io.meshkit.internal.v1.ReadClockRequest;
import io.meshkit.internal.v1.SetClockRequest;
import io.meshkit.raft.NodeId;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.MemberCalls;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.server.runtime.clock.CheckedClock;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and sets the clocks of the voters, including this node's, to detect and repair clock skew. Each node keeps its
 * own time in a {@link CheckedClock}; setting a clock changes only that time, never the system clock. Thread-safe;
 * blocks.
 *
 * @param voters supplies the current voters, which may or may not include this node
 */
public record MemberClocks(NodeId self, CheckedClock clock, Supplier<Set<NodeId>> voters, MemberCalls calls) {
    private static final Logger LOG = LoggerFactory.getLogger(MemberClocks.class);
    private static final long RPC_TIMEOUT_MS = 2_000;
    /**
     * The longest time that reading all clocks may take. If it takes longer, this process was paused, and the other
     * members' readings are discarded because they are not simultaneous with the local one.
     */
    private static final long ROUND_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    public ClockReading localReading() {
        return ClockReading.newBuilder()
                .setTimeMs(clock.millis())
                .setSystemTimeMs(clock.systemMillis())
                .build();
    }

    /** Sets this node's clock. */
    public ClockReading set(long timeMs) {
        long previousMs = clock.millis();
        clock.set(timeMs);
        if (!CheckedClock.agree(previousMs, timeMs)) {
            LOG.warn(
                    "Adjusted this node's internal clock to {}; it was {}. This follows the other"
                            + " members' time or an operator's clock repair, and does not change the system clock."
                            + " Check the members' time synchronization (NTP)",
                    Instant.ofEpochMilli(timeMs),
                    Instant.ofEpochMilli(previousMs));
        }
        return localReading();
    }

    ClockReadings read() {
        Set<NodeId> targets = voters.get();
        long startNanos = clock.nanos();
        Map<NodeId, ClockReading> otherReadings =
                callOthers(targets, ClockNodeServiceGrpc.getReadMethod(), ReadClockRequest.getDefaultInstance());
        ClockReading localReading = localReading();
        return new ClockReadings(
                self, localReading, clock.nanos() - startNanos > ROUND_NANOS_MAX ? Map.of() : otherReadings, targets);
    }

    /** Sets the clocks of all voters, and returns those that did not respond. */
    List<NodeId> setAll(long timeMs) {
        set(timeMs);
        Set<NodeId> targets = voters.get();
        Set<NodeId> respondedMembers = callOthers(
                        targets,
                        ClockNodeServiceGrpc.getSetMethod(),
                        SetClockRequest.newBuilder().setTimeMs(timeMs).build())
                .keySet();
        return targets.stream()
                .filter(member -> !member.equals(self) && !respondedMembers.contains(member))
                .toList();
    }

    private <Q> Map<NodeId, ClockReading> callOthers(
            Set<NodeId> members, MethodDescriptor<Q, ClockReading> method, Q request) {
        Map<NodeId, CompletableFuture<ClockReading>> pendingCalls = new LinkedHashMap<>();
        members.stream()
                .filter(member -> !member.equals(self))
                .forEach(member -> pendingCalls.put(member, calls.call(member, method, request, RPC_TIMEOUT_MS)));
        Map<NodeId, ClockReading> readings = new LinkedHashMap<>();
        pendingCalls.forEach((member, future) -> {
            try {
                readings.put(member, Waits.await(future, Deadline.inMs(RPC_TIMEOUT_MS)));
            } catch (RegistryException e) {
                LOG.debug("The clock of {} is unknown: {}", member, e.getMessage());
            }
        });
        return readings;
    }
}
