package io.meshkit.domain.validation;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ErrorDetail;

/**
 * Factory methods for the errors that handlers and queries return to clients. Each has a code, a message that says what
 * is wrong, and a hint that says what to do.
 */
public final class Errors {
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
                ErrorCode.NOT_FOUND, kind + " " + name + " does not exist", "list the " + plural(kind) + " that exist");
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
        return RegistryException.detail(ErrorCode.ALREADY_EXISTS, kind + " " + name + " exists already", hint)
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
                "somebody else took over, or it was not kept alive in time; take a new lease to go on");
    }

    /** Returns the error for a fencing token or epoch that differs from the current one. */
    public static ErrorDetail staleFence(String description, long expected, long currentValue) {
        return of(
                ErrorCode.STALE_FENCING_TOKEN,
                description + " is " + currentValue + ", not " + expected,
                "somebody else took over since; read the current state and decide anew");
    }
}
