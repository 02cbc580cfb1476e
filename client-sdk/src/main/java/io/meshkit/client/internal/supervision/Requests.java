package io.meshkit.client.internal.supervision;

import io.meshkit.api.RegistryException;
import java.time.Duration;
import java.util.regex.Pattern;

/**
 * Checks the arguments of a background task against the limits of the API, so that a task that can never succeed fails
 * when it is started. Each method throws a {@link RegistryException} with INVALID_REQUEST, as the registry would.
 */
public final class Requests {
    private static final Pattern ID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,127}");
    private static final Duration TTL_MIN = Duration.ofSeconds(1);
    private static final Duration TTL_MAX = Duration.ofDays(1);

    private Requests() {}

    public static void requireId(String subject, String id) {
        if (!ID.matcher(id).matches()) {
            throw TaskErrors.invalidId(subject, id);
        }
    }

    public static void requireTtl(Duration ttl) {
        if (ttl.compareTo(TTL_MIN) < 0 || ttl.compareTo(TTL_MAX) > 0) {
            throw TaskErrors.ttlOutOfRange(ttl);
        }
    }
}
