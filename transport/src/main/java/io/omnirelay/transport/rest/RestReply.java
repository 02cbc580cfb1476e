package io.omnirelay.transport.rest;

import io.grpc.Metadata;
import io.grpc.Status;
import io.meshkit.api.RegistryException;
import org.jspecify.annotations.Nullable;

/**
 * Writes a service's output as the HTTP response of a REST call: a single body for a unary RPC, and server-sent events
 * or a file for a streaming one. Each call ends with exactly one of {@link #succeed}, {@link #fail} and
 * {@link #onDisconnect}.
 */
interface RestReply {
    void writeHeaders(Metadata headers);

    /** Writes a protobuf message or, in a stream, a pre-serialized {@link io.omnirelay.transport.EncodedMessage}. */
    void writeMessage(Object message);

    /** Completes the response successfully. */
    void succeed(Metadata trailers);

    /**
     * Sends the error.
     *
     * @param trailers the service's trailers, if the service reported the failure
     */
    void fail(Status status, RegistryException error, @Nullable Metadata trailers);

    /** Called if the client disconnected before the call ended. */
    void onDisconnect();
}
