package io.omnirelay.transport.internal.call;

import com.google.protobuf.Descriptors.Descriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.internal.Quantities;
import io.omnirelay.transport.Errors;
import io.omnirelay.transport.internal.OverloadMessages;
import java.io.IOException;
import java.time.Duration;

/** The errors with which the server ends a call on any transport. */
final class CallErrors {
    private CallErrors() {}

    // --- Malformed requests ---

    static StatusRuntimeException invalidRequest(AbstractCall<?, ?> call, String message) {
        return Errors.toGrpc(
                call.error(ErrorCode.INVALID_REQUEST, message, "Check how the client encodes its requests.")
                        .build());
    }

    static StatusRuntimeException extraMessage(AbstractCall<?, ?> call) {
        return call.invalidRequestError("expected one request message, but got more than one");
    }

    static StatusRuntimeException missingMessage(AbstractCall<?, ?> call) {
        return call.invalidRequestError("the call has no request message");
    }

    static StatusRuntimeException malformedMessage(AbstractCall<?, ?> call, Descriptor type, IOException cause) {
        return call.invalidRequestError("the request is not a valid " + type.getFullName() + ": " + cause.getMessage());
    }

    static StatusRuntimeException truncatedMessage(AbstractCall<?, ?> call) {
        return call.invalidRequestError("the request ends in the middle of a message");
    }

    static StatusRuntimeException missingEncoding(AbstractCall<?, ?> call) {
        return call.invalidRequestError(
                "the message is compressed, but the grpc-encoding header specifies no compression");
    }

    static StatusRuntimeException decompressionFailed(AbstractCall<?, ?> call, IOException cause) {
        return call.invalidRequestError("the request message cannot be decompressed: " + cause.getMessage());
    }

    // --- Limits and timeouts ---

    static StatusRuntimeException overloaded(AbstractCall<?, ?> call, String message) {
        return Errors.toGrpc(call.error(ErrorCode.OVERLOADED, message, OverloadMessages.HINT)
                .setRetryDelay(RegistryException.millis(1_000))
                .build());
    }

    static StatusRuntimeException overloadedAfterDelivery(String message) {
        return Status.UNAVAILABLE.withDescription(message).asRuntimeException();
    }

    static StatusRuntimeException notAccepting() {
        return Status.UNAVAILABLE
                .withDescription(OverloadMessages.NOT_ACCEPTING)
                .asRuntimeException();
    }

    static StatusRuntimeException tooManyValues(AbstractCall<?, ?> call) {
        return Errors.toGrpc(call.error(
                        ErrorCode.LIMIT_EXCEEDED,
                        "the request has too many values to fit into this node's memory",
                        "Send fewer values at once, or give the node a larger heap.")
                .build());
    }

    static StatusRuntimeException requestTimedOut(AbstractCall<?, ?> call, Duration timeout) {
        return Errors.toGrpc(call.error(
                        ErrorCode.INVALID_REQUEST,
                        "the request body did not arrive within " + Quantities.format(timeout),
                        "Check for a slow network or a stalled client. A client must send the request message and"
                                + " half-close the stream right after the headers.")
                .build());
    }

    static StatusRuntimeException deadlineExceeded() {
        return Status.DEADLINE_EXCEEDED
                .withDescription("the call did not complete before its deadline")
                .asRuntimeException();
    }

    // --- Service failures and compression ---

    static StatusRuntimeException serviceFailed() {
        return Status.UNKNOWN
                .withDescription("the call failed unexpectedly in the server; see the server's log")
                .asRuntimeException();
    }

    static StatusRuntimeException unknownEncoding(String encoding) {
        return Status.UNIMPLEMENTED
                .withDescription("the request is compressed with " + encoding
                        + ", which the server does not support; use gzip or no compression")
                .asRuntimeException();
    }

    // Released clients recognize an oversized message by "exceeds maximum size" (see Errors.codeOf).
    static StatusRuntimeException decompressedTooLarge(int bytesMax) {
        return Status.RESOURCE_EXHAUSTED
                .withDescription("Decompressed gRPC message exceeds maximum size " + bytesMax)
                .asRuntimeException();
    }
}
