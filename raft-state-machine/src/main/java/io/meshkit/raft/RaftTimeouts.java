package io.meshkit.raft;

import java.time.Duration;

/**
 * The timeouts of the Raft protocol. All must be positive.
 *
 * @param electionMin a follower that receives nothing for a random time in [electionMin, electionMax] stands for
 *     election. Heartbeats are sent every electionMin / 2. Below about 500 ms, leadership flaps on a loaded 2-core
 *     machine
 * @param electionMax must exceed electionMin. A leader that reaches no majority for this long steps down
 * @param firstElectionMin replaces electionMin from startup until a leader is known, so that a new quorum is ready soon
 * @param firstElectionMax replaces electionMax likewise; must exceed firstElectionMin
 * @param request the timeout of one RPC between members
 * @param readRound the timeout of one round in which the leader confirms its term for linearizable reads
 */
public record RaftTimeouts(
        Duration electionMin,
        Duration electionMax,
        Duration firstElectionMin,
        Duration firstElectionMax,
        Duration request,
        Duration readRound) {

    public RaftTimeouts {
        requirePositive("electionMin", electionMin);
        requirePositive("firstElectionMin", firstElectionMin);
        requirePositive("request", request);
        requirePositive("readRound", readRound);
        if (electionMax.compareTo(electionMin) <= 0 || firstElectionMax.compareTo(firstElectionMin) <= 0) {
            throw new IllegalArgumentException(
                    "an election timeout's maximum must exceed its minimum, so that members do not all start"
                            + " an election at once");
        }
    }

    public static RaftTimeouts defaults() {
        return new RaftTimeouts(
                Duration.ofSeconds(1),
                Duration.ofSeconds(2),
                Duration.ofMillis(300),
                Duration.ofMillis(600),
                Duration.ofSeconds(5),
                Duration.ofSeconds(1));
    }

    private static void requirePositive(String name, Duration value) {
        if (value.isNegative() || value.isZero()) {
            throw new IllegalArgumentException(name + " must be positive: " + value);
        }
    }
}
