package io.meshkit.server.api;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ErrorDetail;
import io.omnirelay.transport.internal.MessageNesting;
import java.util.stream.Collectors;

/**
 * Thrown by request validation for a value that must not be stored, such as an out-of-range timestamp or an unknown
 * enum number. As it propagates up through the message, each level prepends its field name, so that the final error
 * names the value's path.
 */
final class InvalidValueException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final int NAME_CHARS_MAX = 64;
    private static final int PATH_CHARS_MAX = 256;

    private final ErrorCode code;
    private final String problem;
    private final String hint;
    private String path = "";

    private InvalidValueException(ErrorCode code, String problem, String hint) {
        super(problem, null, false, false);
        this.code = code;
        this.problem = problem;
        this.hint = hint;
    }

    private static InvalidValueException invalid(String problem, String hint) {
        return new InvalidValueException(ErrorCode.INVALID_REQUEST, problem, hint);
    }

    static InvalidValueException of(Timestamp time) {
        String problem =
                "is not a valid timestamp: seconds is " + time.getSeconds() + " and nanos is " + time.getNanos();
        long seconds = time.getSeconds();
        if (Timestamps.isValid(seconds, 0)) {
            return invalid(problem, "Set nanos to the fraction of a second, from 0 to 999999999.");
        }
        if (seconds < 0) {
            return invalid(problem, "Specify seconds since 1970 for a time in the years 1 to 9999, or omit the field.");
        }
        // Guess from the magnitude which unit the client used by mistake.
        String unit = seconds < 1e14 ? "milliseconds" : seconds < 1e17 ? "microseconds" : "nanoseconds";
        return invalid(
                problem + ", which is after the year 9999",
                "The seconds look like " + unit + "; convert them to seconds since 1970, or omit the field.");
    }

    static InvalidValueException of(Duration duration) {
        return invalid(
                "is not a valid duration: seconds is " + duration.getSeconds() + " and nanos is " + duration.getNanos(),
                "Specify at most 10,000 years in seconds, and in nanos only the fraction of a second,"
                        + " with the same sign.");
    }

    static InvalidValueException of(EnumValueDescriptor unknownValue) {
        return invalid(
                "is unknown: " + unknownValue.getType().getName() + " has no value " + unknownValue.getNumber(),
                "Use one of "
                        + unknownValue.getType().getValues().stream()
                                .map(EnumValueDescriptor::getName)
                                .collect(Collectors.joining(", "))
                        + ", or upgrade the registry if the client is newer.");
    }

    static InvalidValueException notFinite(double number) {
        return invalid(
                "contains the non-finite number " + number,
                "JSON supports only finite numbers. Send the value as a string.");
    }

    /** For a {@code google.protobuf.Value} that has none of its fields set. */
    static InvalidValueException withoutKind() {
        return invalid("contains a google.protobuf.Value with no field set", "Set one of its fields, or use null.");
    }

    /** For a JSON document that is nested too deeply. Each JSON level takes three nested protobuf messages. */
    static InvalidValueException tooDeep() {
        return new InvalidValueException(
                ErrorCode.LIMIT_EXCEEDED,
                "is more than " + MessageNesting.DOCUMENT_MESSAGES_MAX / 3 + " levels deep",
                "Reduce the nesting, or store it as a text document.");
    }

    static InvalidValueException tooDeepToRestore() {
        return new InvalidValueException(
                ErrorCode.LIMIT_EXCEEDED,
                "is nested too deeply to be written to the log",
                "Restore the backup with an omnirelay CLI of the same version as the registry.");
    }

    /** Adds the name of the enclosing field, or the key in the enclosing map. */
    InvalidValueException prependField(String name) {
        return prepend(truncate(name, NAME_CHARS_MAX));
    }

    /** Adds the index in the enclosing list. */
    InvalidValueException prependIndex(int index) {
        return prepend("[" + index + "]");
    }

    private InvalidValueException prepend(String pathElement) {
        path = pathElement + (path.isEmpty() || path.startsWith("[") ? "" : ".") + path;
        return this;
    }

    RegistryException toRegistryException() {
        String field = truncate(path, PATH_CHARS_MAX);
        return new RegistryException(RegistryException.detail(code, field + " " + problem, hint)
                .setField(field)
                .setApplied(ErrorDetail.Applied.APPLIED_NO)
                .build());
    }

    private static String truncate(String text, int charsMax) {
        return text.length() <= charsMax ? text : text.substring(0, charsMax) + "…";
    }
}
