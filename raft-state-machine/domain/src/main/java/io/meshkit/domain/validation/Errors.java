package io.meshkit.domain.validation;

import com.google.protobuf.ByteString;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ErrorDetail;
import java.util.Collection;
import java.util.stream.Collectors;

/**
 * Factory methods for the errors that handlers and queries return to clients. Each has a code, a message that says what
 * is wrong, and a hint that says what to do. An error that is used once stands where it is returned.
 */
public final class Errors {
    private static final int NAMES_SHOWN_MAX = 20;

    private Errors() {}

    public static ErrorDetail of(ErrorCode code, String message, String hint) {
        return RegistryException.detail(code, message, hint).build();
    }

    /** Returns an error about one field of the request, named as in JSON. */
    public static ErrorDetail ofField(ErrorCode code, String field, String message, String hint) {
        return RegistryException.detail(code, message, hint).setField(field).build();
    }

    public static ErrorDetail invalid(String field, String message, String hint) {
        return ofField(ErrorCode.INVALID_REQUEST, field, message, hint);
    }

    public static ErrorDetail notFound(String kind, String name) {
        return of(
                ErrorCode.NOT_FOUND,
                kind + " " + name + " does not exist",
                "List the " + plural(kind) + " to see which exist.");
    }

    public static String plural(String kind) {
        return kind.endsWith("y") ? kind.substring(0, kind.length() - 1) + "ies" : kind + "s";
    }

    /** Returns the error for a request that refers to a record that does not exist. */
    public static ErrorDetail missingReference(String field, String kind, String name, String hint) {
        return ofField(ErrorCode.PRECONDITION_FAILED, field, kind + " " + name + " does not exist", hint);
    }

    /** Returns an ALREADY_EXISTS error that carries the revision of the existing record's last change. */
    public static ErrorDetail alreadyExists(String kind, String name, long currentValue, String hint) {
        return RegistryException.detail(ErrorCode.ALREADY_EXISTS, kind + " " + name + " already exists", hint)
                .setCurrentRevision(currentValue)
                .build();
    }

    public static ErrorDetail precondition(String message, String hint) {
        return of(ErrorCode.PRECONDITION_FAILED, message, hint);
    }

    /** Returns a LEASE_EXPIRED error with the message "lease 5 has ended: " followed by the description. */
    public static ErrorDetail leaseExpired(long lease, String description) {
        return of(
                ErrorCode.LEASE_EXPIRED,
                "lease " + lease + " has ended: " + description,
                "The lease expired, or another process replaced it. Register or campaign again to get a new one.");
    }

    /** Returns the error for a fencing token or epoch that differs from the current one. */
    public static ErrorDetail staleFence(String description, long expected, long currentValue) {
        return of(
                ErrorCode.STALE_FENCING_TOKEN,
                description + " is " + currentValue + ", but the request expected " + expected,
                "Read the current state, and retry if the change is still needed.");
    }

    public static ErrorDetail outOfRange(String field, long value, long min, long max) {
        return invalid(
                field,
                field + " is " + value + ", which is out of range",
                "Specify a value from " + min + " to " + max + ".");
    }

    public static ErrorDetail outOfRangeOrUnset(String field, long value, long max) {
        return invalid(
                field,
                field + " is " + value + ", which is out of range",
                "Specify a value from 1 to " + max + ", or omit it for the default.");
    }

    public static ErrorDetail negative(String field, long value) {
        return invalid(field, field + " is " + value + ", but must not be negative", "Specify 0 or a positive value.");
    }

    public static ErrorDetail notPositive(String field, long value) {
        return invalid(field, field + " is " + value + ", but must be positive", "Specify a value of at least 1.");
    }

    public static ErrorDetail emptyList(String field) {
        return invalid(field, "the list of " + field + " is empty", "Specify at least one entry.");
    }

    public static ErrorDetail duplicate(String field, String noun, String value) {
        return invalid(
                field,
                noun + " " + Check.quote(value) + " appears more than once",
                "Specify each " + noun + " only once.");
    }

    public static ErrorDetail unknownValue(String field, String noun, String value, Collection<String> allowed) {
        return invalid(
                field, "unknown " + noun + " " + Check.quote(value), "Use one of: " + String.join(", ", allowed) + ".");
    }

    public static ErrorDetail reversedRevisions(String field, long from, long to) {
        return invalid(
                field,
                "the start revision " + from + " is after the end revision " + to,
                "Specify a start that is not after the end.");
    }

    public static ErrorDetail invalidGeneratedHash(String field, ByteString hash) {
        return invalid(
                field,
                field + " has " + hash.size() + " bytes, which is not the size of a SHA-256 hash",
                "The node that receives the request sets this field. Report this error as a bug.");
    }

    /** Joins the first names for a message, and counts the others. */
    public static String listSome(Collection<String> names) {
        String first = names.stream().limit(NAMES_SHOWN_MAX).collect(Collectors.joining(", "));
        return names.size() > NAMES_SHOWN_MAX ? first + " and " + (names.size() - NAMES_SHOWN_MAX) + " more" : first;
    }
}
