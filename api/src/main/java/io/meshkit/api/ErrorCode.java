package io.meshkit.api;

import io.meshkit.v1.ErrorDetail.Applied;
import java.util.Locale;

/**
 * The error codes of the registry. Each maps to a gRPC status, an HTTP status and a CLI exit code, and indicates
 * whether a failed mutation may have been applied and whether a retry can succeed.
 *
 * <p>The numbers appear on the wire and in the stored results of mutations, so they must never be changed or reused.
 * {@code ErrorCodeTest} pins the table.
 */
public enum ErrorCode {
    /** The request is malformed, or is invalid whatever the registry's state. */
    INVALID_REQUEST(1, GrpcStatus.INVALID_ARGUMENT, 400, 2, Applied.APPLIED_NO, false),
    /** The credential is missing or invalid. */
    UNAUTHENTICATED(2, GrpcStatus.UNAUTHENTICATED, 401, 3, Applied.APPLIED_NO, false),
    /** The credential is valid, but not for this RPC. */
    FORBIDDEN(3, GrpcStatus.PERMISSION_DENIED, 403, 3, Applied.APPLIED_NO, false),
    /** The named record, or the path, does not exist. */
    NOT_FOUND(4, GrpcStatus.NOT_FOUND, 404, 4, Applied.APPLIED_NO, false),
    /** A record of that name exists already. */
    ALREADY_EXISTS(5, GrpcStatus.ALREADY_EXISTS, 409, 5, Applied.APPLIED_NO, false),
    /** The record changed since the caller read it. */
    REVISION_MISMATCH(6, GrpcStatus.FAILED_PRECONDITION, 412, 6, Applied.APPLIED_NO, false),
    /** The caller's epoch or fencing token is not the current one. */
    STALE_FENCING_TOKEN(7, GrpcStatus.FAILED_PRECONDITION, 412, 6, Applied.APPLIED_NO, false),
    /** The lease that the request depends on has expired or was revoked. */
    LEASE_EXPIRED(8, GrpcStatus.FAILED_PRECONDITION, 412, 6, Applied.APPLIED_NO, false),
    /** The current state forbids the operation, for example because it is an illegal state transition. */
    PRECONDITION_FAILED(9, GrpcStatus.FAILED_PRECONDITION, 412, 6, Applied.APPLIED_NO, false),
    /** The requested revision has been compacted. */
    COMPACTED(10, GrpcStatus.OUT_OF_RANGE, 410, 7, Applied.APPLIED_NO, false),
    /** A limit would be exceeded. Retrying does not help. */
    LIMIT_EXCEEDED(11, GrpcStatus.RESOURCE_EXHAUSTED, 422, 8, Applied.APPLIED_NO, false),
    /** The node is too busy; try again after the delay. */
    OVERLOADED(12, GrpcStatus.RESOURCE_EXHAUSTED, 429, 8, Applied.APPLIED_NO, true),
    /** No leader is known; nothing was appended. */
    NO_LEADER(13, GrpcStatus.UNAVAILABLE, 503, 9, Applied.APPLIED_NO, true),
    /** A majority of the members is unreachable; nothing was appended. */
    NO_QUORUM(14, GrpcStatus.UNAVAILABLE, 503, 9, Applied.APPLIED_NO, true),
    /** Leadership was lost after the append: the mutation may or may not become applied. */
    LEADERSHIP_LOST(15, GrpcStatus.UNAVAILABLE, 503, 10, Applied.APPLIED_UNKNOWN, true),
    /** The deadline passed, and the mutation may or may not be applied. */
    DEADLINE_EXCEEDED(16, GrpcStatus.DEADLINE_EXCEEDED, 504, 10, Applied.APPLIED_UNKNOWN, true),
    /** Stored data does not match its checksum. */
    CORRUPTION(17, GrpcStatus.DATA_LOSS, 500, 11, Applied.APPLIED_UNKNOWN, false),
    /** An unexpected error, which indicates a bug. */
    INTERNAL(18, GrpcStatus.INTERNAL, 500, 11, Applied.APPLIED_UNKNOWN, false),
    /** The identity provider at which people sign in does not answer. The registry itself works. */
    PROVIDER_UNAVAILABLE(19, GrpcStatus.UNAVAILABLE, 503, 12, Applied.APPLIED_NO, true);

    private final int number;
    private final GrpcStatus grpcStatus;
    private final int httpStatus;
    private final int exitCode;
    private final Applied applied;
    private final boolean retryable;

    ErrorCode(int number, GrpcStatus grpcStatus, int httpStatus, int exitCode, Applied applied, boolean retryable) {
        this.number = number;
        this.grpcStatus = grpcStatus;
        this.httpStatus = httpStatus;
        this.exitCode = exitCode;
        this.applied = applied;
        this.retryable = retryable;
    }

    /** Returns the code's stable number, which is at least 1. */
    public int number() {
        return number;
    }

    public GrpcStatus grpcStatus() {
        return grpcStatus;
    }

    public int httpStatus() {
        return httpStatus;
    }

    /** Returns the exit code with which the CLI reports this error. It is never 1, which means a finding. */
    public int exitCode() {
        return exitCode;
    }

    /** Returns whether a mutation that failed with this error may have been applied. */
    public Applied applied() {
        return applied;
    }

    /** Returns true if the same request, with the same request id, can succeed later. */
    public boolean retryable() {
        return retryable;
    }

    /** Returns the relative URI of the problem type, such as {@code /problems/no-leader}. */
    public String problemType() {
        return "/problems/" + name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the code with this name, or {@link #INTERNAL} if this version does not know it. */
    public static ErrorCode ofName(String name) {
        for (ErrorCode code : values()) {
            if (code.name().equals(name)) {
                return code;
            }
        }
        return INTERNAL;
    }

    /** Returns the closest code for a gRPC status that carries no {@code ErrorDetail}. */
    public static ErrorCode ofGrpcStatus(int statusCode) {
        // The cases are the numbers in GrpcStatus, except 1, which is CANCELLED.
        return switch (statusCode) {
            case 3 -> INVALID_REQUEST;
            case 4, 1 -> DEADLINE_EXCEEDED;
            case 5 -> NOT_FOUND;
            case 6 -> ALREADY_EXISTS;
            case 7 -> FORBIDDEN;
            case 8 -> OVERLOADED;
            case 9 -> PRECONDITION_FAILED;
            case 11 -> COMPACTED;
            // UNAVAILABLE without a detail is a network failure, so the request may have been applied.
            case 14 -> LEADERSHIP_LOST;
            case 15 -> CORRUPTION;
            case 16 -> UNAUTHENTICATED;
            default -> INTERNAL;
        };
    }

    /** The gRPC status codes to which the error codes map, with their wire numbers. */
    public enum GrpcStatus {
        INVALID_ARGUMENT(3),
        DEADLINE_EXCEEDED(4),
        NOT_FOUND(5),
        ALREADY_EXISTS(6),
        PERMISSION_DENIED(7),
        RESOURCE_EXHAUSTED(8),
        FAILED_PRECONDITION(9),
        OUT_OF_RANGE(11),
        INTERNAL(13),
        UNAVAILABLE(14),
        DATA_LOSS(15),
        UNAUTHENTICATED(16);

        private final int code;

        GrpcStatus(int code) {
            this.code = code;
        }

        public int code() {
            return code;
        }
    }
}
