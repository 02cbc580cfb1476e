package io.omnirelay.transport.internal;

/** The texts with which all transports reject a request that the server has no capacity for. */
public final class OverloadMessages {
    public static final String TOO_MANY_REQUESTS = "too many requests are in flight (limits.requests-in-flight-max)";
    public static final String NO_REQUEST_MEMORY =
            "the requests in flight have used up the server's request memory (by default an eighth of the heap)";
    public static final String NOT_ACCEPTING = "the server is overloaded or shutting down";
    public static final String HINT = "Retry later, with fewer concurrent requests.";

    private OverloadMessages() {}
}
