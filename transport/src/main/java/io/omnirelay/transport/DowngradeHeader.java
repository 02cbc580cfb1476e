package io.omnirelay.transport;

import java.util.Set;

/**
 * Defines the request header (and gRPC metadata key) in which a client states why it fell back from its preferred
 * transport, such as from HTTP/3 to HTTP/2, and the reasons that it can state.
 *
 * <p>The server counts these downgrades by reason. It must pass the received value through {@link #reason} first, so
 * that callers cannot create arbitrary metric labels.
 */
public final class DowngradeHeader {
    public static final String NAME = "x-omnirelay-downgrade";

    /** No reply arrived over UDP, which is probably blocked. */
    public static final String QUIC_BLOCKED = "quic_blocked";

    /** The server does not offer the protocol in ALPN. */
    public static final String ALPN = "alpn";

    /** The registry's transport policy forbids the preferred transport, or the client was set to use this one. */
    public static final String POLICY = "policy";

    /** The preferred transport timed out. */
    public static final String TIMEOUT = "timeout";

    /** The host reported that nothing listens on the UDP port. */
    public static final String REFUSED = "refused";

    /** The TLS handshake failed over QUIC. */
    public static final String TLS = "tls";

    /** QUIC is not available on the client's machine. */
    public static final String UNAVAILABLE = "unavailable";

    /** The preferred transport failed for another reason. */
    public static final String FAILED = "failed";

    /**
     * The caller is a web page, which cannot choose its transport. Not counted if the browser used a preferred
     * transport.
     */
    public static final String BROWSER = "browser";

    /** The client gave no reason, but used a transport that the policy allows and does not prefer. */
    public static final String UNDECLARED = "undeclared";

    /** The client sent a value that is not in {@link #KNOWN}. */
    public static final String OTHER = "other";

    /** The reasons that a client may give. */
    public static final Set<String> KNOWN =
            Set.of(QUIC_BLOCKED, REFUSED, TIMEOUT, ALPN, TLS, POLICY, UNAVAILABLE, FAILED, BROWSER);

    private DowngradeHeader() {}

    /** Returns the metric label for a received value: one of {@link #KNOWN}, or {@link #OTHER}. */
    public static String reason(String headerValue) {
        return KNOWN.contains(headerValue) ? headerValue : OTHER;
    }
}
