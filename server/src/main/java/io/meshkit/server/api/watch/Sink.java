package io.meshkit.server.api.watch;

import io.meshkit.api.RegistryException;
import io.omnirelay.transport.EncodedMessage;

/**
 * The stream to a watch's client, to which a {@link Watcher} sends its messages. Calls must be serialized, except for
 * {@link #isReady}.
 */
interface Sink {
    /** Returns true if the client can accept more messages. */
    boolean isReady();

    /** Returns the caller's principal name. */
    String identity();

    void send(EncodedMessage message);

    /** Sends any buffered messages. */
    default void flush() {}

    /** Ends the stream normally. */
    void complete();

    /** Ends the stream with an error. */
    void fail(RegistryException error);

    /**
     * Checks that the caller may still watch these records. Called often, so it must be cheap.
     *
     * @throws RegistryException UNAUTHENTICATED or FORBIDDEN
     */
    void revalidate();
}
