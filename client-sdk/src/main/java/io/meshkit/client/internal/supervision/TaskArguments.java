package io.meshkit.client.internal.supervision;

import io.meshkit.api.RegistryException;
import io.meshkit.api.internal.Quantities;
import io.meshkit.api.internal.RequestLimits;
import java.time.Duration;

/**
 * Checks the arguments of a background task against the limits of the API, so that a task that can never succeed fails
 * when it is started. Each method throws a {@link RegistryException} with INVALID_REQUEST, as the registry would.
 */
public final class TaskArguments {
    private static final Duration TTL_MIN = Duration.ofMillis(RequestLimits.LEASE_TTL_MS_MIN);
    private static final Duration TTL_MAX = Duration.ofMillis(RequestLimits.LEASE_TTL_MS_MAX);

    private TaskArguments() {}

    public static void requireId(String subject, String id) {
        if (!RequestLimits.ID.matcher(id).matches()) {
            throw RegistryException.invalid(
                    "the " + subject + " \"" + id + "\" is invalid",
                    "Use 1 to 128 letters, digits, dots, underscores or hyphens, and start with a letter or digit.");
        }
    }

    public static void requireTtl(Duration ttl) {
        if (ttl.compareTo(TTL_MIN) < 0 || ttl.compareTo(TTL_MAX) > 0) {
            throw RegistryException.invalid(
                    "the TTL " + Quantities.format(ttl) + " is out of range", "Use a TTL from 1 s to 1 day.");
        }
    }
}
