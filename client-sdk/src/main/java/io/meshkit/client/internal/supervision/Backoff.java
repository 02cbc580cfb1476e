package io.meshkit.client.internal.supervision;

import io.meshkit.client.RetryPolicy;
import java.util.concurrent.ThreadLocalRandom;

/** Computes the exponential backoff between the attempts of a call, as configured by a {@link RetryPolicy}. */
public final class Backoff {
    private Backoff() {}

    /**
     * Returns a random delay between half and all of an upper bound, which doubles with each round up to the policy's
     * maximum. The randomness keeps clients that failed together from retrying together.
     *
     * @param round 0 for the first backoff of the call
     */
    public static long nanos(RetryPolicy policy, int round) {
        long bound = policy.initialBackoff().toNanos();
        for (int i = 0; i < round && bound < policy.maxBackoff().toNanos(); i++) {
            bound *= 2;
        }
        bound = Math.min(bound, policy.maxBackoff().toNanos());
        return bound / 2 + ThreadLocalRandom.current().nextLong(bound / 2 + 1);
    }
}
