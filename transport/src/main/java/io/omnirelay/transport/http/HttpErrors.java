package io.omnirelay.transport.http;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.internal.Quantities;
import io.meshkit.v1.ErrorDetail.Applied;
import io.omnirelay.transport.Problem;
import io.omnirelay.transport.TransportLimits;
import io.omnirelay.transport.internal.OverloadMessages;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The errors for HTTP requests that are rejected before they are routed. */
public final class HttpErrors {
    private HttpErrors() {}

    static Problem bodyTooLarge(TransportLimits limits) {
        return Problem.of(
                413,
                ErrorCode.LIMIT_EXCEEDED,
                "the request body exceeds " + limits.requestBodyBytesMax() + " bytes",
                "Send less data in one request.");
    }

    public static RegistryException overloaded(String message) {
        return new RegistryException(RegistryException.detail(ErrorCode.OVERLOADED, message, OverloadMessages.HINT)
                .setApplied(Applied.APPLIED_NO)
                .setRetryDelay(RegistryException.millis(1_000))
                .build());
    }

    static Problem timedOut(String part, Duration timeout) {
        return Problem.of(
                408,
                ErrorCode.INVALID_REQUEST,
                "the request " + part + " did not arrive within " + Quantities.format(timeout),
                "Check the network connection, and retry.");
    }

    static Problem badRequest(String message) {
        return Problem.of(400, ErrorCode.INVALID_REQUEST, message, "");
    }

    static String messageOf(@Nullable Throwable cause) {
        return Objects.requireNonNullElse(cause == null ? null : cause.getMessage(), "unknown reason");
    }
}
