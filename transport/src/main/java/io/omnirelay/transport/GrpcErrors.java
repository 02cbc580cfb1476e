package io.omnirelay.transport;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ErrorDetail;
import io.omnirelay.transport.internal.ClientTlsFailure;
import java.io.IOException;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts errors between {@link RegistryException} and a gRPC status, which carries the {@link ErrorDetail} in its
 * {@code google.rpc.Status}. The conversion is lossless in both directions. {@link Problem} is the REST form.
 *
 * <p>A status without a detail, such as one from gRPC itself, gets the closest code from
 * {@link ErrorCode#ofGrpcStatus(int)}. One caused by a failed TLS handshake becomes UNAUTHENTICATED, with a hint.
 */
public final class GrpcErrors {
    /** The next step for a request whose headers are too large. */
    public static final String HEADERS_TOO_LARGE_HINT =
            "Send fewer or shorter headers. If the token is a JWT, have its issuer include fewer groups, or raise authentication.jwt.token-bytes-max.";

    /**
     * Matches the RESOURCE_EXHAUSTED errors that mean an oversized message, for which retrying cannot help. grpc-java
     * and released servers report this only in the text.
     */
    private static final Pattern TOO_LARGE = Pattern.compile("exceeds (?:maximum size|\\d+ bytes)");

    private GrpcErrors() {}

    public static StatusRuntimeException toGrpc(RegistryException error) {
        StatusRuntimeException result = toGrpc(error.detail());
        Throwable cause = error.getCause();
        // Keep the cause for local logging; it is never sent to the client.
        return cause == null
                ? result
                : new StatusRuntimeException(result.getStatus().withCause(cause), result.getTrailers());
    }

    public static StatusRuntimeException toGrpc(ErrorDetail detail) {
        return StatusProto.toStatusRuntimeException(com.google.rpc.Status.newBuilder()
                .setCode(ErrorCode.ofName(detail.getCode()).grpcStatus().code())
                .setMessage(detail.getMessage())
                .addDetails(Any.pack(detail))
                .build());
    }

    /**
     * Converts any failure to a gRPC status. An unexpected exception becomes INTERNAL with a generic message, because
     * the exception's message could reveal too much to the caller.
     */
    public static StatusRuntimeException toGrpc(Throwable failure) {
        return failure instanceof StatusRuntimeException status ? status : toGrpc(of(failure));
    }

    /** Closes the call with the error. */
    public static void close(ServerCall<?, ?> call, RegistryException error) {
        StatusRuntimeException status = toGrpc(error);
        call.close(status.getStatus(), Objects.requireNonNullElseGet(status.getTrailers(), Metadata::new));
    }

    /** Rejects a call from an interceptor, and returns a listener that ignores its messages. */
    public static <Q> ServerCall.Listener<Q> refuse(ServerCall<Q, ?> call, RegistryException error) {
        close(call, error);
        return new ServerCall.Listener<>() {};
    }

    /** Converts any failure, using the first {@link RegistryException} or gRPC status among its causes. */
    public static RegistryException of(Throwable failure) {
        for (Throwable t = failure; t != null; t = t.getCause()) {
            if (t instanceof RegistryException error) {
                return error;
            }
            if (t instanceof StatusRuntimeException status) {
                return of(status.getStatus(), status.getTrailers());
            }
            if (t instanceof StatusException status) {
                return of(status.getStatus(), status.getTrailers());
            }
        }
        return RegistryException.of(
                ErrorCode.INTERNAL, "the request failed unexpectedly", "See the node's log for the cause.", failure);
    }

    /** Converts a status other than OK, using the error detail in the trailers if there is one. */
    public static RegistryException of(Status status, @Nullable Metadata trailers) {
        ErrorDetail detail = detail(status, trailers);
        ClientTlsFailure tlsFailure = detail == null ? ClientTlsFailure.of(status.getCause()) : null;
        if (tlsFailure != null) {
            detail = RegistryException.detail(ErrorCode.UNAUTHENTICATED, tlsFailure.message(), tlsFailure.hint())
                    .build();
        }
        if (detail == null) {
            // gRPC reports some broken connections as INTERNAL. Use LEADERSHIP_LOST instead, the retryable code which
            // means that the request may or may not have been applied.
            ErrorCode code = status.getCause() instanceof IOException ? ErrorCode.LEADERSHIP_LOST : codeOf(status);
            String message = status.getDescription();
            detail = RegistryException.detail(
                            code,
                            message == null || message.isEmpty()
                                    ? status.getCode().name()
                                    : message,
                            code == ErrorCode.LIMIT_EXCEEDED ? "Send or request less data in one call." : "")
                    .build();
        }
        return new RegistryException(detail, status.getCause());
    }

    /** Returns the closest code for a status that has no {@link ErrorDetail}. */
    public static ErrorCode codeOf(Status status) {
        String message = status.getDescription();
        return status.getCode() == Status.Code.RESOURCE_EXHAUSTED
                        && message != null
                        && TOO_LARGE.matcher(message).find()
                ? ErrorCode.LIMIT_EXCEEDED
                : ErrorCode.ofGrpcStatus(status.getCode().value());
    }

    private static @Nullable ErrorDetail detail(Status status, @Nullable Metadata trailers) {
        com.google.rpc.Status proto = StatusProto.fromStatusAndTrailers(status, trailers);
        for (Any packedDetail : proto.getDetailsList()) {
            if (packedDetail.is(ErrorDetail.class)) {
                try {
                    return packedDetail.unpack(ErrorDetail.class);
                } catch (InvalidProtocolBufferException e) {
                    // Ignore a malformed detail: the status still provides a code.
                    return null;
                }
            }
        }
        return null;
    }
}
