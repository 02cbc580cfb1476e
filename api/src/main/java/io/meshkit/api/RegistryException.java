package io.meshkit.api;

import com.google.protobuf.Duration;
import io.meshkit.v1.ErrorDetail;
import org.jspecify.annotations.Nullable;

/**
 * An exception that carries a registry error: an {@link ErrorCode} with its {@link ErrorDetail}. The transport, server,
 * SDK and CLI throw it, while the state machine returns rejections as values.
 *
 * <p>Rejections are frequent and expected, so it records a stack trace only if it has a cause or reports an invalid
 * request, which the caller must find in its code.
 */
public final class RegistryException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ErrorDetail detail;

    public RegistryException(ErrorDetail detail, @Nullable Throwable cause) {
        super(
                detail.getCode() + ": " + detail.getMessage(),
                cause,
                false,
                cause != null || detail.getCode().equals(ErrorCode.INVALID_REQUEST.name()));
        this.detail = detail;
    }

    public RegistryException(ErrorDetail detail) {
        this(detail, null);
    }

    /**
     * Creates an exception.
     *
     * @param message what is wrong, including the offending value
     * @param hint how to resolve it; may be empty
     */
    public static RegistryException of(ErrorCode code, String message, String hint) {
        return new RegistryException(detail(code, message, hint).build());
    }

    /** Like {@link #of(ErrorCode, String, String)}, with a cause. */
    public static RegistryException of(ErrorCode code, String message, String hint, Throwable cause) {
        return new RegistryException(detail(code, message, hint).build(), cause);
    }

    /** Creates an INVALID_REQUEST exception: the request is wrong, whatever the registry's state. */
    public static RegistryException invalid(String message, String hint) {
        return of(ErrorCode.INVALID_REQUEST, message, hint);
    }

    /** Creates an INVALID_REQUEST exception about one field of the request, named as in JSON. */
    public static RegistryException invalidField(String field, String message, String hint) {
        return new RegistryException(
                detail(ErrorCode.INVALID_REQUEST, message, hint).setField(field).build());
    }

    /** Creates a PRECONDITION_FAILED exception: the request is valid, but not in the current state. */
    public static RegistryException precondition(String message, String hint) {
        return of(ErrorCode.PRECONDITION_FAILED, message, hint);
    }

    /** Returns a builder with the code, message, hint and {@code applied} flag set, for the caller to extend. */
    public static ErrorDetail.Builder detail(ErrorCode code, String message, String hint) {
        return ErrorDetail.newBuilder()
                .setCode(code.name())
                .setMessage(message)
                .setHint(hint)
                .setApplied(code.applied());
    }

    /** Converts milliseconds to a protobuf duration, for {@code retry_delay}. */
    public static Duration millis(long ms) {
        return Duration.newBuilder()
                .setSeconds(ms / 1000)
                .setNanos((int) (ms % 1000) * 1_000_000)
                .build();
    }

    public ErrorCode code() {
        return ErrorCode.ofName(detail.getCode());
    }

    public ErrorDetail detail() {
        return detail;
    }

    /**
     * Returns true if the call ended because its thread was interrupted, and not because of the registry. The thread's
     * interrupt flag is set, so do not retry. The code is DEADLINE_EXCEEDED, because the outcome is unknown.
     */
    public boolean isInterrupt() {
        return getCause() instanceof InterruptedException;
    }

    /** Includes the hint, so that it appears in logs and stack traces. */
    @Override
    public String toString() {
        String hint = detail.getHint();
        return hint.isEmpty() ? super.toString() : super.toString() + " (" + hint + ")";
    }
}
