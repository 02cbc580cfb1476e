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
 * Authenticates bearer tokens that are JWTs of the configured external issuers. Verified tokens are cached by their hash
 * until the keys or the rules change, so that not every call verifies the signature. Expiry is checked on every call.
 * Thread-safe.
 */
public final class JwtProvider implements AuthenticationProvider {
    /** The cache of verified tokens is cleared when it reaches this size. */
    static final int CACHED_MAX = 10_000;
    /** The accepted values of the {@code typ} header. A token without that header is accepted too. */
    private static final Set<String> TYPES = Set.of("jwt", "at+jwt", "application/at+jwt");

    private final List<TrustedIssuer> issuers;
    private final LongSupplier clockMs;
    private final DefaultJWSVerifierFactory verifiers = new DefaultJWSVerifierFactory();
    /** Verified tokens by their SHA-256. */
    private final ConcurrentHashMap<ByteString, Verified> cache = new ConcurrentHashMap<>();

    /** An issuer whose JWTs are accepted. Its rules can change while the node runs. */
    public record TrustedIssuer(Supplier<JwtRules> rules, JwtKeys keys) {}

    /** The claims of a token, with the rules and keys that accepted it. */
    private record Verified(TrustedIssuer issuer, JwtRules rules, List<JWK> keys, JwtClaims.ValidatedClaims claims) {
        boolean isCurrent() {
            return issuer.rules().get() == rules && issuer.keys().current() == keys;
        }
    }

    /**
     * @param issuers at least one, all with the same limit on a token's size
     * @param clockMs returns the current Unix time in milliseconds
     */
    public JwtProvider(List<TrustedIssuer> issuers, LongSupplier clockMs) {
        this.issuers = List.copyOf(issuers);
        this.clockMs = clockMs;
    }

    @Override
    public Optional<Caller> authenticate(PresentedCredentials credentials) throws RefusedException {
        String text = credentials.bearer().orElse("");
        if (!isJwt(text)) {
            return Optional.empty();
        }
        int bytesMax = issuers.getFirst().rules().get().tokenBytesMax();
        if (text.length() > bytesMax) {
            throw new RefusedException(
                    "the JWT has more than " + bytesMax + " bytes",
                    "Configure the issuer to include fewer claims, or raise authentication.jwt.token-bytes-max.");
        }
        ByteString hash = ByteString.copyFrom(Sha256.hash(text));
        Verified verified = cache.get(hash);
        if (verified == null || !verified.isCurrent()) {
            verified = verify(parseSigned(text));
            if (cache.size() >= CACHED_MAX) {
                cache.clear();
            }
            cache.put(hash, verified);
        }
        verified.claims().requireValidAt(clockMs.getAsLong(), verified.rules().clockSkewMs());
        return Optional.of(verified.claims().caller());
    }

    /**
     * Returns true if the text has a dot and begins like base64url-encoded JSON, which the registry's own tokens never
     * do.
     */
    static boolean isJwt(String text) {
        return text.startsWith("ey") && text.indexOf('.') > 0;
    }

    /** The iss claim only selects the keys and rules. Nothing is believed until those keys verify the signature. */
    private Verified verify(SignedJWT jwt) throws RefusedException {
        JWTClaimsSet claims = claimsOf(jwt);
        TrustedIssuer issuer = issuers.stream()
                .filter(candidate -> candidate.rules().get().issuer().equals(claims.getIssuer()))
                .findFirst()
                .orElseThrow(() -> new RefusedException(
                        "the JWT is from another issuer",
                        "Get a token whose iss claim matches an issuer in the registry's authentication settings."));
        JwtRules rules = issuer.rules().get();
        List<JWK> currentKeys = issuer.keys().current();
        if (currentKeys.isEmpty()) {
            issuer.keys().requestFetch();
            throw new RefusedException(
                    "this node has no current public keys of the JWT issuer",
                    "Retry in a few seconds. If the error persists, check the node's log for failures to fetch the"
                            + " keys.");
        }
        checkSignature(jwt, rules, issuer.keys(), currentKeys);
        return new Verified(issuer, rules, currentKeys, new JwtClaims(rules).validate(claims));
    }

    private void checkSignature(SignedJWT jwt, JwtRules rules, JwtKeys keys, List<JWK> currentKeys)
            throws RefusedException {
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
                    return;
                }
            }
        }
        if (!hasMatchingKey) {
            keys.requestFetch();
            throw new RefusedException(
                    "the JWT is signed by a key that is not in the issuer's key set",
                    "If the issuer has just rotated its keys, retry in a few seconds. Otherwise get a new token, and"
                            + " check that a jwks-url or jwks-file in the registry's settings has that issuer's keys.");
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
        } catch (ParseException | RuntimeException e) {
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
