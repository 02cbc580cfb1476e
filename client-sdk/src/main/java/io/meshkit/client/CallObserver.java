package io.meshkit.client;

import io.grpc.Metadata;

/** Receives the events of one call. The rules of {@link ClientObserver} apply here too. */
public interface CallObserver {
    /** Ignores all events. */
    CallObserver NONE = new CallObserver() {};

    /**
     * An attempt is about to be sent.
     *
     * @param headers of this attempt: more may be added
     */
    default void attempt(Endpoint node, TransportKind transport, Metadata headers) {}

    /**
     * The call has succeeded or failed; invoked before the caller sees the result. This or {@link #cancelled} is the
     * last event.
     */
    default void ended(CallReport report) {}

    /** The last event of a call that its caller has cancelled. */
    default void cancelled() {}
}
