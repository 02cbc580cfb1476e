package io.meshkit.bench.systems;

import io.meshkit.client.TransportMode;

/**
 * How the registry's client sends its calls, as named in {@code bench run --transports}.
 *
 * @param plain whether each call has its own stream, as with a generated gRPC client, instead of sharing a session
 */
public record ClientTransport(TransportMode mode, boolean plain) {
    private static final String PLAIN_SUFFIX = "-plain";

    /**
     * Parses a name such as {@code grpc} or {@code grpc-plain}.
     *
     * @throws IllegalArgumentException if the name is unknown
     */
    public static ClientTransport parse(String name) {
        boolean plain = name.endsWith(PLAIN_SUFFIX);
        String mode = plain ? name.substring(0, name.length() - PLAIN_SUFFIX.length()) : name;
        try {
            return new ClientTransport(TransportMode.parse(mode), plain);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(e.getMessage() + " (each may end in " + PLAIN_SUFFIX + ")", e);
        }
    }
}
