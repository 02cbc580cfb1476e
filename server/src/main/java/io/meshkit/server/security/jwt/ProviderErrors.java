package io.meshkit.server.security.jwt;

import com.nimbusds.oauth2.sdk.ErrorObject;
import com.nimbusds.oauth2.sdk.OAuth2Error;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.server.runtime.config.JwtRules;
import java.util.List;

/** Turns a provider's failures into errors that say who can do what about them. */
record ProviderErrors(JwtRules rules, boolean hasSecret) {
    private static final List<ErrorObject> OUTAGES =
            List.of(OAuth2Error.TEMPORARILY_UNAVAILABLE, OAuth2Error.SERVER_ERROR);
    private static final List<ErrorObject> WRONG_SETTINGS =
            List.of(OAuth2Error.INVALID_CLIENT, OAuth2Error.UNAUTHORIZED_CLIENT, OAuth2Error.UNSUPPORTED_GRANT_TYPE);

    RegistryException unavailable(String reason) {
        return RegistryException.of(
                ErrorCode.PROVIDER_UNAVAILABLE,
                "the provider " + rules.issuer() + " is not available: " + reason,
                "If the provider is up, have an administrator check the issuer in the nodes' authentication settings, and"
                        + " their HTTPS_PROXY. Otherwise try again later. Certificates and the registry's own tokens still work.");
    }

    /** For a request that begins a sign-in. */
    RegistryException refusal(ErrorObject error) {
        return refusal(error, OAuth2Error.ACCESS_DENIED.equals(error));
    }

    /** For a code or a refresh token. Providers have many names for one that is of no further use. */
    RegistryException refusalOfGrant(ErrorObject error) {
        return refusal(error, !WRONG_SETTINGS.contains(error));
    }

    private RegistryException refusal(ErrorObject error, boolean isFinal) {
        String reason = describe(error);
        if (error.getCode() == null
                || error.getHTTPStatusCode() >= 500
                || error.getHTTPStatusCode() == 429
                || OUTAGES.contains(error)) {
            return unavailable(reason);
        }
        return RegistryException.of(
                isFinal ? ErrorCode.UNAUTHENTICATED : ErrorCode.PRECONDITION_FAILED,
                rules.issuer() + " refused the request: " + reason,
                isFinal
                        ? "Sign in again."
                        : "Have an administrator check that the client " + rules.clientId()
                                + " may use this flow and its scopes, and whether it needs a client-secret.");
    }

    /** The caller has no credential, and a provider may quote the request, with the client secret in any encoding. */
    private String describe(ErrorObject error) {
        String code = error.getCode();
        String reason = code != null && code.matches("[a-z_]+") ? code : "HTTP status " + error.getHTTPStatusCode();
        return hasSecret || error.getDescription() == null ? reason : reason + " (" + error.getDescription() + ")";
    }
}
