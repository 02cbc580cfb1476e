package io.meshkit.server.jwt;

import com.nimbusds.jwt.EncryptedJWT;
import com.nimbusds.jwt.JWT;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.server.access.AuthenticationProvider.RefusedException;
import io.meshkit.server.config.JwtRules;

/** Creates the errors for rejected JWTs. None of them may quote the token. */
final class JwtErrors {
    private JwtErrors() {}

    // Format

    static RefusedException tooLarge(JwtRules rules) {
        return new RefusedException(
                "the JWT has more than " + rules.tokenBytesMax() + " bytes",
                "Configure the issuer to include fewer claims, or raise authentication.jwt.token-bytes-max.");
    }

    static RefusedException malformed() {
        return new RefusedException("the bearer token is not a well-formed JWT", "Send the issuer's token unchanged.");
    }

    static RefusedException wrongType() {
        return new RefusedException(
                "the JWT's type (typ header) is not accepted for authentication", "Send an access token.");
    }

    // Signature

    static RefusedException notSigned(JWT jwt) {
        return new RefusedException(
                jwt instanceof EncryptedJWT ? "the JWT is encrypted" : "the JWT is not signed",
                "Send a signed, unencrypted JWT.");
    }

    static RefusedException algorithmNotAllowed(JwtRules rules) {
        return new RefusedException(
                "the JWT's signature algorithm is not allowed",
                "Configure the issuer to sign with one of " + rules.algorithmNames()
                        + ", or change the registry's authentication.jwt.algorithms.");
    }

    static RefusedException keysUnavailable() {
        return new RefusedException(
                "this node has no current public keys of the JWT issuer",
                "Retry in a few seconds. If the error persists,"
                        + " check the node's log for failures to fetch the keys.");
    }

    static RefusedException unknownKey() {
        return new RefusedException(
                "the JWT is signed by a key that is not in the issuer's key set",
                "If the issuer has just rotated its keys, retry in a few seconds. Otherwise get a new token, and"
                        + " check that the registry's authentication.jwt.jwks-url or jwks-file has that issuer's keys.");
    }

    static RefusedException invalidSignature() {
        return new RefusedException("the JWT's signature is not valid", "Get a new token from the issuer.");
    }

    // Claims

    static RefusedException expired() {
        return new RefusedException("the JWT has expired", "Get a new token from the issuer.");
    }

    static RefusedException notYetValid() {
        return new RefusedException(
                "the JWT is not valid yet",
                "Wait until the time in its nbf claim, or check the clocks of the issuer and the registry.");
    }

    static RefusedException noExpiry() {
        return new RefusedException("the JWT has no expiration time", "Configure the issuer to set the exp claim.");
    }

    static RefusedException wrongIssuer() {
        return new RefusedException(
                "the JWT is from another issuer",
                "Get a token whose iss claim matches the registry's authentication.jwt.issuer.");
    }

    static RefusedException wrongAudience() {
        return new RefusedException(
                "the JWT is for another audience",
                "Get a token whose aud claim contains the registry's authentication.jwt.audience,"
                        + " which defaults to its cluster.id.");
    }

    static RefusedException missingPrincipal(JwtRules rules) {
        return new RefusedException(
                "the JWT has no claim " + rules.principalClaim(),
                "Get a token with that claim, which the registry uses as the principal name,"
                        + " or change authentication.jwt.principal-claim.");
    }

    static RefusedException invalidPrincipal(JwtRules rules) {
        return new RefusedException(
                "the JWT's claim " + rules.principalClaim() + " is not a valid principal name",
                "The claim must have 1 to " + (256 - rules.prefix().length())
                        + " characters (letters, digits and . _ @ : / + = -)."
                        + " To use another claim, change authentication.jwt.principal-claim.");
    }

    static RefusedException tooManyGroups(int count) {
        return new RefusedException(
                "the JWT lists " + count + " groups, but the limit is " + DomainLimits.GROUPS_MAX,
                "Configure the issuer to send only the groups that this registry uses.");
    }

    static RefusedException unknownScopes() {
        return new RefusedException(
                "all mesh.* scopes in the JWT are unknown",
                "Use mesh.observe, mesh.read, mesh.operate or mesh.admin, or omit the mesh.* scopes.");
    }
}
