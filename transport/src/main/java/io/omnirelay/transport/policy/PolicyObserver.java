package io.omnirelay.transport.policy;

import org.jspecify.annotations.Nullable;

/**
 * Receives the transport policy's verdict on every call that it covers, for metrics. A {@link Way} is the call's
 * combination of transport and encoding. Implementations must be thread-safe, and must not block or throw.
 */
public interface PolicyObserver {
    /**
     * Called when a call has been admitted or refused.
     *
     * @param reason why it was a downgrade or was refused, one of the values of {@link io.omnirelay.transport.DowngradeHeader};
     *     null if it used a preferred transport and encoding, and the client reported no fallback
     */
    void called(String endpoint, Way way, TransportPolicy.Verdict verdict, @Nullable String reason);

    /** Called when an admitted call has ended. */
    void ended(Way way);
}
