package io.meshkit.client.internal.calls;

import io.grpc.Metadata;
import io.grpc.Status;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ErrorDetail;
import io.netty.handler.codec.http2.Http2Exception;
import io.omnirelay.transport.GrpcErrors;
import io.omnirelay.transport.Refusal;
import io.omnirelay.transport.client.http3.Http3ConnectException;
import io.omnirelay.transport.client.http3.Http3ConnectException.Kind;
import io.omnirelay.transport.internal.ClientTlsFailure;
import io.omnirelay.transport.tls.TlsFailures;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
    private static final String TIMED_OUT = "the request timed out";

    /** Netty appends the address to the reason, and its native transport puts the system call before it. */
    private static final Pattern CONNECT_REASON =
            Pattern.compile("(?:\\w+\\(\\.\\.\\) failed[^:]*: )?([^:]+)(?:(?:: [^:]+)?: \\S*/\\S+)?");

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
            return new Failure(GrpcErrors.of(status, trailers).detail(), true, true);
        }
        Throwable cause = status.getCause();
        if (findCause(cause, Http2Exception.HeaderListSizeException.class) != null) {
            return new Failure(
                    RegistryException.of(
                                    ErrorCode.LIMIT_EXCEEDED,
                                    "the request's headers exceed the limit of " + node.endpoint(),
                                    GrpcErrors.HEADERS_TOO_LARGE_HINT)
                            .detail(),
                    false,
                    false);
        }
        // The kernel still accepts connections for a node that hangs, so their handshakes time out.
        if (cause != null && TlsFailures.refusal(cause) == Refusal.TIMEOUT) {
            return new Failure(connectFailed(node, status), false, false);
        }
        // Any other failed TLS handshake is a certificate problem, unless it failed only because the server does not
        // offer HTTP/3 (ALPN).
        Throwable http3Cause = findCause(cause, Http3ConnectException.class);
        if (findCause(cause, SSLHandshakeException.class) != null
                && !(http3Cause instanceof Http3ConnectException http3Error && http3Error.kind() == Kind.ALPN)) {
            return new Failure(tlsFailed(node, cause), false, false);
        }
        // In TLS 1.3, the server rejects a certificate only after the client has finished its side of the handshake.
        ClientTlsFailure tlsFailure = ClientTlsFailure.of(cause);
        if (tlsFailure == ClientTlsFailure.CERTIFICATE_EXPIRED || tlsFailure == ClientTlsFailure.CERTIFICATE_REFUSED) {
            return new Failure(
                    RegistryException.detail(
                                    ErrorCode.UNAUTHENTICATED,
                                    "TLS with " + node.endpoint() + " failed: " + tlsFailure.message(),
                                    "Use a certificate of this quorum that is valid now. A workload whose certificate"
                                            + " has expired must join again with a join token.")
                            .build(),
                    false,
                    false);
        }
        if (neverSent(status)) {
            return new Failure(connectFailed(node, status), false, false);
        }
        return new Failure(transportFailed(node, status), true, false);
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
        return detail.toBuilder()
                .setMessage(TIMED_OUT + "; previous error: "
                        + previousFailure.detail().getMessage())
                .setHint(previousFailure.detail().getHint())
                .build();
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
            case OVERLOADED, NO_LEADER, NO_QUORUM ->
                RegistryException.detail(
                                ErrorCode.DEADLINE_EXCEEDED,
                                "the outcome of the request is unknown after " + attempts
                                        + (attempts == 1 ? " attempt" : " attempts") + "; last error: "
                                        + detail.getMessage(),
                                detail.getHint())
                        .build();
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

    private static ErrorDetail connectFailed(NodeChannel node, Status status) {
        Throwable http3Cause = findCause(status.getCause(), Http3ConnectException.class);
        String reason = http3Cause == null ? connectReason(status.getCause()) : "HTTP/3: " + http3Cause.getMessage();
        return RegistryException.detail(
                        ErrorCode.NO_QUORUM,
                        "cannot connect to "
                                + (node.endpoint().httpsPort() == 0
                                        ? node.endpoint().toString()
                                        : node.endpoint() + " or its HTTPS port "
                                                + node.endpoint().httpsPort())
                                + ": " + reason,
                        "Check that the quorum is running and that the endpoints are correct."
                                + (http3Cause == null
                                        ? ""
                                        : " HTTP/3 must be enabled on the node, and needs UDP access to its HTTPS"
                                                + " port."))
                .build();
    }

    /** Returns the system's reason, in whatever language, without the details that mean nothing to users. */
    private static String connectReason(@Nullable Throwable failure) {
        Throwable cause = findCause(failure, ConnectException.class);
        Matcher reason = CONNECT_REASON.matcher(cause == null ? "" : Objects.toString(cause.getMessage(), ""));
        return reason.matches() ? reason.group(1).toLowerCase(Locale.ROOT) : String.valueOf(failure);
    }

    private static ErrorDetail tlsFailed(NodeChannel node, @Nullable Throwable cause) {
        Throwable handshake = findCause(cause, SSLHandshakeException.class);
        String reason = handshake == null ? "" : ": " + handshake.getMessage();
        return RegistryException.detail(
                        ErrorCode.UNAUTHENTICATED, "TLS with " + node.endpoint() + " failed" + reason, tlsHint(cause))
                .build();
    }

    /** Returns a hint for a TLS failure. Errors about validity dates usually mean that a clock is wrong. */
    private static String tlsHint(@Nullable Throwable cause) {
        String now = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
        if (findCause(cause, CertificateNotYetValidException.class) != null) {
            return "The node's certificate is not valid yet, and the local time is " + now
                    + ". Check this host's clock.";
        }
        if (findCause(cause, CertificateExpiredException.class) != null) {
            return "The node's certificate has expired, and the local time is " + now
                    + ". If this time is correct, renew the node's certificate.";
        }
        return "Check that the CA and the client certificate belong to this quorum.";
    }

    private static ErrorDetail transportFailed(NodeChannel node, Status status) {
        ErrorCode code = GrpcErrors.codeOf(status);
        // gRPC describes a timeout with the internal state of its channel.
        String description = status.getCode() == Status.Code.DEADLINE_EXCEEDED
                ? TIMED_OUT
                : Objects.requireNonNullElse(
                        status.getDescription(), status.getCode().name());
        String hint = switch (status.getCode()) {
            case DEADLINE_EXCEEDED -> CallErrors.TIMEOUT_HINT;
            // Causes are not sent over the network, so a status that has one was created in this process.
            case CANCELLED ->
                status.getCause() == null
                        ? "The call was cancelled. If it ran out of time, increase the timeout. Otherwise, check"
                                + " whether the client, the node or a proxy was shutting down."
                        : "The cause is in the client: " + status.getCause();
            case RESOURCE_EXHAUSTED ->
                code != ErrorCode.LIMIT_EXCEEDED
                        ? "Send fewer concurrent calls."
                        : description.matches(".*request (header|metadata).*")
                                ? GrpcErrors.HEADERS_TOO_LARGE_HINT
                                : "Send or request less data in one call.";
            case UNIMPLEMENTED -> "The node probably runs a version that does not support this call. Upgrade the node.";
            case UNAVAILABLE -> "Check the connection to the node, and check the quorum with omnirelay quorum status.";
            case INTERNAL -> "Check any proxy between the client and the node. If there is none, this may be a bug.";
            default -> "Check the node's log, and check the quorum with omnirelay quorum status.";
        };
        return RegistryException.detail(code, "node " + node.endpoint() + ": " + description, hint)
                .build();
    }
}
