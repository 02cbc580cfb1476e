package io.meshkit.client.internal.calls;

import io.meshkit.client.RetryPolicy;
import java.util.concurrent.ThreadLocalRandom;

/** The pauses between attempts that a {@link RetryPolicy} asks for. */
public final class Backoff {
    private Backoff() {}

    /**
     * A random pause: between half and all of the bound, so that clients that failed together do not return together.
     *
     * @param round 0 for the first pause of the call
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
