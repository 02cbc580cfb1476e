package io.meshkit.server.access;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.options.Scope;
import io.meshkit.server.access.AuthenticationProvider.RefusedException;
import io.meshkit.server.config.ConfigException;
import io.meshkit.v1.ErrorDetail;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Creates the errors of authentication and authorization. None of them may quote a credential. */
final class AccessErrors {
    private static final String TOKEN_HINT = "Check that the token is complete, and that this quorum issued it."
            + " If it has expired or was revoked, request a new one from an administrator.";

    private AccessErrors() {}

    // Authentication

    static ErrorDetail severalCredentials() {
        return unauthenticated(
                "the call has several authorization headers", "Send only one, and check whether a proxy adds another.");
    }

    static ErrorDetail noCredential() {
        return unauthenticated(
                "no credential was given",
                "Send the header 'authorization: Bearer <token>', or present a client certificate.");
    }

    static ErrorDetail credentialRefused(RefusedException refusal) {
        return unauthenticated(String.valueOf(refusal.getMessage()), refusal.hint());
    }

    static ErrorDetail reservedPrincipal(String principal) {
        return unauthenticated(
                "the principal name " + principal + " is reserved for the registry",
                "Use a credential of another principal.");
    }

    static RefusedException invalidBearerToken() {
        return new RefusedException("the bearer token is not valid", TOKEN_HINT);
    }

    static RefusedException invalidJoinToken() {
        return new RefusedException("the join token is not valid", TOKEN_HINT);
    }

    // Client certificates

    static RefusedException certificateNotCurrent(String problem) {
        return new RefusedException(
                problem,
                "If the node's time is wrong, correct its clock. Otherwise reconnect with a certificate that is"
                        + " valid now. A workload whose certificate has expired must join again with a join token.");
    }

    static RefusedException noSingleSpiffeId() {
        return new RefusedException(
                "the client certificate must contain exactly one SPIFFE id",
                "Use a certificate with one spiffe:// URI among its subject alternative names.");
    }

    static RefusedException certificateNotIssued(String spiffeId) {
        return new RefusedException(
                "the registry has not issued this certificate to " + spiffeId,
                "Get a new certificate with a join token."
                        + " Either a disaster recovery lost the record of the presented certificate,"
                        + " or it was signed outside the registry with the workload CA's key.");
    }

    static RefusedException certificateOfOtherRegion() {
        return new RefusedException(
                "the certificate is from the workload CA of another region, and this region has no record of it",
                "Retry if it was just issued. To see whether the regions share credentials, run:"
                        + " omnirelay mesh replication status");
    }

    // Authorization

    static ErrorDetail scopeNotHeld(Principal principal, long nowMs) {
        return forbidden(
                "the x-mesh-scope header lists a scope that " + principal.name() + " does not hold",
                principal.scopeNames(nowMs).isEmpty()
                        ? "Omit the header."
                        : "List only scopes from " + principal.scopeNames(nowMs) + ", or omit the header.");
    }

    static ErrorDetail scopeTooNarrow(Scope listed, Scope required) {
        return forbidden(
                "the x-mesh-scope header limits the call to " + Scopes.name(listed) + ", but it requires "
                        + Scopes.name(required),
                "Add " + Scopes.name(required) + " to the header, or omit the header.");
    }

    static ErrorDetail accessLost(ErrorDetail refusal) {
        return forbidden("the caller lost access during the call: " + refusal.getMessage(), refusal.getHint());
    }

    // Access file

    static ConfigException accessFileUnreadable(Path file, IOException cause) {
        return new ConfigException(List.of("access.file: " + file + " cannot be read: " + FileErrors.describe(cause)));
    }

    private static ErrorDetail unauthenticated(String message, String hint) {
        return RegistryException.detail(ErrorCode.UNAUTHENTICATED, message, hint)
                .build();
    }

    private static ErrorDetail forbidden(String message, String hint) {
        return RegistryException.detail(ErrorCode.FORBIDDEN, message, hint).build();
    }
}
