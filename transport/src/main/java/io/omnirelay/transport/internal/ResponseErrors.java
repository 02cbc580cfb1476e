package io.omnirelay.transport.internal;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ErrorDetail;

/** The errors that either end of a session reports in place of a response. */
public final class ResponseErrors {
    private ResponseErrors() {}

    /** The call has already run, so this overrides the code's default, which says that nothing was applied. */
    public static ErrorDetail tooLarge(int bytes, int bytesMax) {
        // Errors.codeOf sees only the status, and recognizes it by "exceeds maximum size".
        return RegistryException.detail(
                        ErrorCode.LIMIT_EXCEEDED,
                        "the call ran, but its response of " + bytes + " bytes exceeds maximum size " + bytesMax
                                + " (the client's limit)",
                        "Request or change fewer records in one call. If the call was a write, check its result"
                                + " before you repeat it.")
                .setApplied(ErrorDetail.Applied.APPLIED_UNKNOWN)
                .build();
    }
}
