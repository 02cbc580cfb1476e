package io.omnirelay.transport.http;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.internal.Quantities;
import io.meshkit.v1.ErrorDetail.Applied;
import io.netty.handler.codec.http.HttpVersion;
import io.omnirelay.transport.Problem;
import io.omnirelay.transport.TransportLimits;
import io.omnirelay.transport.internal.OverloadMessages;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The errors for HTTP requests that are rejected before they are routed. */
final class HttpErrors {
    private HttpErrors() {}

    // --- Malformed requests ---

    static Problem malformedRequest(@Nullable Throwable cause) {
        return badRequest("the HTTP request is malformed: " + messageOf(cause));
    }

    static Problem malformedBody(@Nullable Throwable cause) {
        return badRequest("the request body is malformed: " + messageOf(cause));
    }

    static Problem targetNotAPath() {
        return badRequest("the request target must be a path that starts with /");
    }

    static Problem wrongHostCount(int count) {
        return badRequest("expected exactly one Host header, but got " + count);
    }

    static Problem unsupportedTransferEncoding() {
        return badRequest("the only supported Transfer-Encoding is \"chunked\"");
    }

    static Problem unsupportedExpectation() {
        return Problem.of(417, ErrorCode.INVALID_REQUEST, "the only supported Expect header is \"100-continue\"", "");
    }

    static Problem unsupportedVersion(HttpVersion version) {
        return Problem.of(
                505,
                ErrorCode.INVALID_REQUEST,
                version + " is not supported on this connection",
                "Use HTTP/1.1, or negotiate HTTP/2 with ALPN.");
    }

    // --- Limits and timeouts ---

    static Problem uriTooLong(TransportLimits limits) {
        return Problem.of(
                414,
                ErrorCode.LIMIT_EXCEEDED,
                "the request's path and query exceed " + limits.uriBytesMax() + " bytes",
                "Use a shorter URL.");
    }

    static Problem headerTooLarge(TransportLimits limits) {
        return Problem.of(
                431,
                ErrorCode.LIMIT_EXCEEDED,
                "the request header exceeds " + limits.headerBytesMax() + " bytes",
                "Send fewer or shorter headers.");
    }

    static Problem bodyTooLarge(TransportLimits limits) {
        return Problem.of(
                413,
                ErrorCode.LIMIT_EXCEEDED,
                "the request body exceeds " + limits.requestBodyBytesMax() + " bytes",
                "Send less data in one request.");
    }

    static Problem headerTimedOut(TransportLimits limits) {
        return timedOut("header", limits.headerTimeout());
    }

    static Problem bodyTimedOut(TransportLimits limits) {
        return timedOut("body", limits.bodyTimeout());
    }

    static Problem noRequestMemory() {
        return Problem.of(overloaded(OverloadMessages.NO_REQUEST_MEMORY), "", "");
    }

    static RegistryException overloaded(String message) {
        return new RegistryException(RegistryException.detail(ErrorCode.OVERLOADED, message, OverloadMessages.HINT)
                .setApplied(Applied.APPLIED_NO)
                .setRetryDelay(RegistryException.millis(1_000))
                .build());
    }

    private static Problem timedOut(String part, Duration timeout) {
        return Problem.of(
                408,
                ErrorCode.INVALID_REQUEST,
                "the request " + part + " did not arrive within " + Quantities.format(timeout),
                "Check the network connection, and retry.");
    }

    private static Problem badRequest(String message) {
        return Problem.of(400, ErrorCode.INVALID_REQUEST, message, "");
    }

    private static String messageOf(@Nullable Throwable cause) {
        return Objects.requireNonNullElse(cause == null ? null : cause.getMessage(), "unknown reason");
    }
}
