package io.meshkit.server.quorum.clocks;

import io.meshkit.internal.v1.ClockReading;
import io.meshkit.raft.NodeId;
import io.meshkit.server.runtime.clock.CheckedClock;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * The clock readings of the members that responded in one round, with the majority calculations that decide which time
 * is right. Each reading has two values: the time that the node uses, and its raw system time. They differ while a node
 * ignores a jump of its system clock.
 *
 * @param otherReadings the readings of the other members
 * @param voters all voters, whether or not they responded
 */
record ClockReadings(
        NodeId self, ClockReading localReading, Map<NodeId, ClockReading> otherReadings, Set<NodeId> voters) {

    /** Returns the time that a majority of the voters uses, if they agree within the tolerance. */
    OptionalLong majorityTime() {
        return majorityValue(ClockReading::getTimeMs);
    }

    /** Returns the system time of a majority of the voters, if they agree within the tolerance. */
    OptionalLong majoritySystemTime() {
        return majorityValue(ClockReading::getSystemTimeMs);
    }

    /**
     * Returns true if the majority's system time agrees with this node's. If no majority agrees on a system time,
     * returns true only if every responding member agrees with this node.
     */
    boolean supportsOwnSystemTime() {
        OptionalLong majority = majoritySystemTime();
        return majority.isPresent()
                ? CheckedClock.agree(majority.getAsLong(), localReading.getSystemTimeMs())
                : otherReadings.values().stream()
                        .allMatch(other -> CheckedClock.agree(other.getSystemTimeMs(), localReading.getSystemTimeMs()));
    }

    /**
     * Returns the earliest time that another member uses, ignoring times that lie before the last Raft entry's
     * timestamp ({@code logTimeMs}) by more than the tolerance.
     */
    OptionalLong earliestPlausibleTime(long logTimeMs) {
        return otherReadings.values().stream()
                .mapToLong(ClockReading::getTimeMs)
                .filter(timeMs -> timeMs >= logTimeMs - CheckedClock.TOLERANCE_MS)
                .min();
    }

    /** Returns another voter whose system clock agrees with the time that this node uses. */
    Optional<NodeId> voterWithCorrectClock() {
        return otherReadings.keySet().stream()
                .filter(voters::contains)
                .filter(member -> CheckedClock.agree(
                        Objects.requireNonNull(otherReadings.get(member)).getSystemTimeMs(), localReading.getTimeMs()))
                .findFirst();
    }

    private OptionalLong majorityValue(ToLongFunction<ClockReading> time) {
        long[] times = voters.stream()
                .map(voter -> voter.equals(self) ? localReading : otherReadings.get(voter))
                .filter(Objects::nonNull)
                .mapToLong(time)
                .sorted()
                .toArray();
        int majority = voters.size() / 2 + 1;
        // Find a majority of consecutive sorted times that agree within the tolerance, and return their median.
        for (int first = 0; first + majority <= times.length; first++) {
            if (CheckedClock.agree(times[first], times[first + majority - 1])) {
                return OptionalLong.of(times[first + majority / 2]);
            }
        }
        return OptionalLong.empty();
    }
}
