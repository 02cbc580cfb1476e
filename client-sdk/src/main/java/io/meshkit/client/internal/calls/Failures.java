package io.meshkit.client.internal.calls;

import io.grpc.Metadata;
import io.grpc.Status;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ErrorDetail;
import io.omnirelay.transport.Errors;
import io.omnirelay.transport.Refusal;
import io.omnirelay.transport.client.http3.Http3ConnectException;
import io.omnirelay.transport.client.http3.Http3ConnectException.Kind;
import io.omnirelay.transport.internal.ClientTlsFailure;
import io.omnirelay.transport.tls.TlsFailures;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/**
 * Converts the gRPC status of a failed attempt into a {@link Failure} with an {@link ErrorDetail}.
 * It distinguishes requests that were never sent from those that may have
 * reached a node, which determines whether a retry is safe.
 */
public final class Failures {
    private static final Metadata.Key<byte[]> DETAILS =
            Metadata.Key.of("grpc-status-details-bin", Metadata.BINARY_BYTE_MARSHALLER);

    private Failures() {}

    /**
     * The failure of one attempt.
     *
     * @param detail the error, which always has a code and a message
     * @param mayHaveBeenSent false if the request definitely did not leave this machine
     * @param fromNode true if the node sent the error, and false if it came from the network or the client
     */
    public record Failure(ErrorDetail detail, boolean mayHaveBeenSent, boolean fromNode) {
        public ErrorCode code() {
            return ErrorCode.ofName(detail.getCode());
        }

        /** Returns true if the node lacks a leader or a majority, which another node may have. */
        boolean isQuorumError() {
            ErrorCode code = code();
            return code == ErrorCode.NO_LEADER || code == ErrorCode.NO_QUORUM || code == ErrorCode.LEADERSHIP_LOST;
        }

        boolean isCredentialError() {
            return Failures.isCredentialError(code());
        }
    }

    public static boolean isCredentialError(ErrorCode code) {
        return code == ErrorCode.UNAUTHENTICATED || code == ErrorCode.FORBIDDEN;
    }

    static Failure fromStatus(Status status, @Nullable Metadata trailers, NodeChannel node) {
        if (trailers != null && trailers.containsKey(DETAILS)) {
            return new Failure(Errors.of(status, trailers).detail(), true, true);
        }
        Throwable cause = status.getCause();
        // The kernel still accepts connections for a node that hangs, so their handshakes time out.
        if (cause != null && TlsFailures.refusal(cause) == Refusal.TIMEOUT) {
            return new Failure(CallErrors.connectFailed(node, status), false, false);
        }
        // Any other failed TLS handshake is a certificate problem, unless it failed only because the server does not
        // offer HTTP/3 (ALPN).
        Throwable http3Cause = findCause(cause, Http3ConnectException.class);
        if (findCause(cause, SSLHandshakeException.class) != null
                && !(http3Cause instanceof Http3ConnectException http3Error && http3Error.kind() == Kind.ALPN)) {
            return new Failure(CallErrors.tlsFailed(node, cause), false, false);
        }
        // In TLS 1.3, the server rejects a certificate only after the client has finished its side of the handshake.
        ClientTlsFailure tlsFailure = ClientTlsFailure.of(cause);
        if (tlsFailure == ClientTlsFailure.CERTIFICATE_EXPIRED || tlsFailure == ClientTlsFailure.CERTIFICATE_REFUSED) {
            return new Failure(CallErrors.certificateRejected(node, tlsFailure), false, false);
        }
        if (neverSent(status)) {
            return new Failure(CallErrors.connectFailed(node, status), false, false);
        }
        return new Failure(CallErrors.transportFailed(node, status), true, false);
    }

    /**
     * Converts the failure of a watch. For other calls, a broken connection is reported as LEADERSHIP_LOST, which means
     * that the outcome is unknown. A watch changes nothing, so it gets NO_QUORUM instead.
     */
    public static Failure fromWatchStatus(Status status, @Nullable Metadata trailers, NodeChannel node) {
        Failure failure = fromStatus(status, trailers, node);
        if (failure.fromNode() || failure.code() != ErrorCode.LEADERSHIP_LOST) {
            return failure;
        }
        return new Failure(
                RegistryException.detail(
                                ErrorCode.NO_QUORUM,
                                failure.detail().getMessage(),
                                failure.detail().getHint())
                        .build(),
                failure.mayHaveBeenSent(),
                false);
    }

    /** Returns the failure for a request that may have been sent but received no response. */
    static Failure responseTimeout(NodeChannel node) {
        return fromStatus(Status.DEADLINE_EXCEEDED, null, node);
    }

    /**
     * Returns the failure's detail. A timeout says little by itself, so if a node returned an error for the previous
     * attempt, that error's message and hint are included.
     */
    static ErrorDetail withEarlierReason(Failure failure, @Nullable Failure previousFailure) {
        ErrorDetail detail = failure.detail();
        if (failure.code() != ErrorCode.DEADLINE_EXCEEDED
                || previousFailure == null
                || previousFailure == failure
                || !previousFailure.fromNode()) {
            return detail;
        }
        return CallErrors.timedOutAfter(detail, previousFailure.detail());
    }

    /**
     * Returns the error of a mutation whose earlier attempt may have been applied, so that its outcome is unknown. The
     * exception is a rejection by the state machine of that attempt's region: it stores outcomes by request id, and
     * would have returned the earlier outcome if there were one.
     */
    static ErrorDetail afterUnknownOutcome(Failure failure, ErrorDetail detail, int attempts, boolean isSameRegion) {
        ErrorDetail unknown = detail.toBuilder()
                .setApplied(ErrorDetail.Applied.APPLIED_UNKNOWN)
                .build();
        return switch (failure.code()) {
            case UNAUTHENTICATED, FORBIDDEN, LIMIT_EXCEEDED, INVALID_REQUEST -> unknown;
            case OVERLOADED, NO_LEADER, NO_QUORUM -> CallErrors.outcomeUnknown(attempts, detail);
            default -> detail.hasPrimary() || !failure.fromNode() || !isSameRegion ? unknown : detail;
        };
    }

    private static boolean neverSent(Status status) {
        Throwable cause = status.getCause();
        return status.getCode() == Status.Code.UNAVAILABLE
                && (findCause(cause, ConnectException.class) != null
                        || findCause(cause, Http3ConnectException.class) != null
                        || findCause(cause, NoRouteToHostException.class) != null
                        || findCause(cause, UnknownHostException.class) != null
                        || findCause(cause, UnresolvedAddressException.class) != null);
    }

    static @Nullable Throwable findCause(@Nullable Throwable throwable, Class<? extends Throwable> type) {
        Throwable cause = throwable;
        for (int depth = 0; cause != null && depth < 16; depth++) {
            if (type.isInstance(cause)) {
                return cause;
            }
            cause = cause.getCause();
        }
        return null;
    }
}
