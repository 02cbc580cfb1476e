package io.meshkit.server.security.jwt;

import com.google.protobuf.ByteString;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.factories.DefaultJWSVerifierFactory;
import com.nimbusds.jose.jwk.AsymmetricJWK;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jwt.EncryptedJWT;
import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.JWTParser;
import com.nimbusds.jwt.SignedJWT;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.server.runtime.config.JwtRules;
import io.meshkit.server.security.access.AuthenticationProvider;
import io.meshkit.server.security.access.AuthenticationProvider.RefusedException;
import io.meshkit.server.security.access.PresentedCredentials;
import io.omnirelay.internal.secrets.Sha256;
import java.text.ParseException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Authenticates bearer tokens that are JWTs of the configured external issuer. Verified tokens are cached by their hash
 * until the keys or the rules change, so that not every call verifies the signature. Expiry is checked on every call.
 * Thread-safe.
 */
public final class JwtProvider implements AuthenticationProvider {
    /** The cache of verified tokens is cleared when it reaches this size. */
    static final int CACHED_MAX = 10_000;
    /** The accepted values of the {@code typ} header. A token without that header is accepted too. */
    private static final Set<String> TYPES = Set.of("jwt", "at+jwt", "application/at+jwt");

    private final Supplier<JwtRules> rulesSupplier;
    private final JwtKeys keys;
    private final LongSupplier clockMs;
    private final DefaultJWSVerifierFactory verifiers = new DefaultJWSVerifierFactory();
    private volatile TokenCache cache;

    /** Cached tokens by their SHA-256, valid for these rules and keys only. */
    private record TokenCache(
            JwtRules rules, List<JWK> keys, ConcurrentHashMap<ByteString, JwtClaims.ValidatedClaims> tokens) {}

    /** @param clockMs returns the current Unix time in milliseconds */
    public JwtProvider(Supplier<JwtRules> rules, JwtKeys keys, LongSupplier clockMs) {
        this.rulesSupplier = rules;
        this.keys = keys;
        this.clockMs = clockMs;
        this.cache = new TokenCache(rules.get(), List.of(), new ConcurrentHashMap<>());
    }

    @Override
    public Optional<Caller> authenticate(PresentedCredentials credentials) throws RefusedException {
        String text = credentials.bearer().orElse("");
        if (!isJwt(text)) {
            return Optional.empty();
        }
        JwtRules rules = rulesSupplier.get();
        if (text.length() > rules.tokenBytesMax()) {
            throw new RefusedException(
                    "the JWT has more than " + rules.tokenBytesMax() + " bytes",
                    "Configure the issuer to include fewer claims, or raise authentication.jwt.token-bytes-max.");
        }
        List<JWK> currentKeys = keys.current();
        if (currentKeys.isEmpty()) {
            keys.requestFetch();
            throw new RefusedException(
                    "this node has no current public keys of the JWT issuer",
                    "Retry in a few seconds. If the error persists, check the node's log for failures to fetch the"
                            + " keys.");
        }
        TokenCache tokenCache = currentCache(rules, currentKeys);
        ByteString hash = ByteString.copyFrom(Sha256.hash(text));
        JwtClaims.ValidatedClaims claims = tokenCache.tokens().get(hash);
        if (claims == null) {
            claims = new JwtClaims(rules).validate(verify(text, rules, currentKeys));
            tokenCache.tokens().put(hash, claims);
        }
        claims.requireValidAt(clockMs.getAsLong(), rules.clockSkewMs());
        return Optional.of(claims.caller());
    }

    /**
     * Returns true if the text has a dot and begins like base64url-encoded JSON, which the registry's own tokens never
     * do.
     */
    static boolean isJwt(String text) {
        return text.startsWith("ey") && text.indexOf('.') > 0;
    }

    private TokenCache currentCache(JwtRules rules, List<JWK> currentKeys) {
        TokenCache tokenCache = cache;
        if (tokenCache.rules() != rules
                || tokenCache.keys() != currentKeys
                || tokenCache.tokens().size() >= CACHED_MAX) {
            tokenCache = new TokenCache(rules, currentKeys, new ConcurrentHashMap<>());
            cache = tokenCache;
        }
        return tokenCache;
    }

    private JWTClaimsSet verify(String text, JwtRules rules, List<JWK> currentKeys) throws RefusedException {
        SignedJWT jwt = parseSigned(text);
        JWSHeader header = jwt.getHeader();
        // Accept only the signature algorithms that the configuration allows.
        if (!rules.algorithms().contains(header.getAlgorithm())) {
            throw new RefusedException(
                    "the JWT's signature algorithm is not allowed",
                    "Configure the issuer to sign with one of " + rules.algorithmNames()
                            + ", or change the registry's authentication.jwt.algorithms.");
        }
        if (header.getType() != null
                && !TYPES.contains(header.getType().getType().toLowerCase(Locale.ROOT))) {
            throw new RefusedException(
                    "the JWT's type (typ header) is not accepted for authentication", "Send an access token.");
        }
        JWKMatcher matcher = JWKMatcher.forJWSHeader(header);
        boolean hasMatchingKey = false;
        for (JWK key : currentKeys) {
            if (matcher.matches(key)) {
                hasMatchingKey = true;
                if (verifies(jwt, key)) {
                    return claimsOf(jwt);
                }
            }
        }
        if (!hasMatchingKey) {
            keys.requestFetch();
            throw new RefusedException(
                    "the JWT is signed by a key that is not in the issuer's key set",
                    "If the issuer has just rotated its keys, retry in a few seconds. Otherwise get a new token, and"
                            + " check that the registry's authentication.jwt.jwks-url or jwks-file has that issuer's"
                            + " keys.");
        }
        throw new RefusedException("the JWT's signature is not valid", "Get a new token from the issuer.");
    }

    private static SignedJWT parseSigned(String text) throws RefusedException {
        JWT jwt;
        try {
            jwt = JWTParser.parse(text);
        } catch (ParseException | RuntimeException e) {
            // Drop the library's exception, because its message may quote the token.
            throw malformed();
        }
        if (jwt instanceof SignedJWT signed) {
            return signed;
        }
        throw new RefusedException(
                jwt instanceof EncryptedJWT ? "the JWT is encrypted" : "the JWT is not signed",
                "Send a signed, unencrypted JWT.");
    }

    private static JWTClaimsSet claimsOf(SignedJWT jwt) throws RefusedException {
        JWTClaimsSet claims;
        try {
            claims = jwt.getJWTClaimsSet();
        } catch (ParseException e) {
            throw malformed();
        }
        if (claims == null) {
            throw malformed();
        }
        return claims;
    }

    private boolean verifies(SignedJWT jwt, JWK key) {
        try {
            return jwt.verify(verifiers.createJWSVerifier(jwt.getHeader(), ((AsymmetricJWK) key).toPublicKey()));
        } catch (JOSEException | RuntimeException e) {
            return false;
        }
    }

    private static RefusedException malformed() {
        return new RefusedException("the bearer token is not a well-formed JWT", "Send the issuer's token unchanged.");
    }
}
