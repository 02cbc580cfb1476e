package io.omnirelay.transport.internal;

import io.grpc.Metadata;
import java.time.Duration;

/**
 * The conventions on top of {@code grpc.health.v1} with which clients probe their connections: the name of the
 * readiness service, and a response header in which the server suggests the probe interval.
 */
public final class HealthProtocol {
    /** The service name that is SERVING while the server is ready for calls. */
    public static final String SERVICE = "ready";

    private static final Metadata.Key<String> INTERVAL =
            Metadata.Key.of("omnirelay-probe-interval-ms", Metadata.ASCII_STRING_MARSHALLER);
    private static final long INTERVAL_MAX_MS = 15_000;

    private HealthProtocol() {}

    /** Asks the client to wait this long between routine checks. */
    public static void putInterval(Metadata headers, Duration interval) {
        headers.put(INTERVAL, Long.toString(Math.min(interval.toMillis(), INTERVAL_MAX_MS)));
    }

    /** Returns the interval that the server has suggested, or zero. */
    public static Duration interval(Metadata headers) {
        String ms = headers.get(INTERVAL);
        try {
            return ms == null
                    ? Duration.ZERO
                    : Duration.ofMillis(Math.min(Long.parseUnsignedLong(ms), INTERVAL_MAX_MS));
        } catch (NumberFormatException e) {
            return Duration.ZERO;
        }
    }
}
