package io.meshkit.client;

import java.time.Duration;

/**
 * Configures the backoff between the attempts of a call. A call tries each node once per round, backs off between
 * rounds, and gives up at its deadline.
 *
 * @param initialBackoff the positive upper bound of the first delay, which doubles with each round
 * @param maxBackoff the upper bound of every delay, at least initialBackoff
 * @param attemptTimeout the positive time after which a retryable attempt is abandoned for another node. If it is too
 *     short, slow mutations never finish; if it is too long, a paused node delays calls by this much. For lists and other large transfers, only the time in which nothing arrives counts. A read that has
 *     timed out gets twice as long for its next attempt, and GetStateHash is limited only by its deadline
 */
public record RetryPolicy(Duration initialBackoff, Duration maxBackoff, Duration attemptTimeout) {

    /** A backoff from 20 ms to 1 s, and an attempt timeout of 5 s. */
    public static final RetryPolicy DEFAULT =
            new RetryPolicy(Duration.ofMillis(20), Duration.ofSeconds(1), Duration.ofSeconds(5));

    public RetryPolicy {
        if (initialBackoff.isZero() || initialBackoff.isNegative() || maxBackoff.compareTo(initialBackoff) < 0) {
            throw new IllegalArgumentException("initialBackoff must be positive and at most maxBackoff, but they are "
                    + initialBackoff + " and " + maxBackoff);
        }
        if (attemptTimeout.isZero() || attemptTimeout.isNegative()) {
            throw new IllegalArgumentException("attemptTimeout must be positive: " + attemptTimeout);
        }
    }
}
