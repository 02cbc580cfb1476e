package io.meshkit.server.security.jwt;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.JSONObjectUtils;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.text.ParseException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Creates the sources from which a node loads a JWT issuer's public keys: a JWK Set (RFC 7517) in a file or at an https
 * URL. The set's size is limited, and unusable or weak keys are dropped.
 */
public final class JwksSource {
    /** The maximum size of a set. */
    static final int BYTES_MAX = 256 << 10;
    /** The maximum number of keys in a set. */
    static final int KEYS_MAX = 64;
    /** Smaller RSA keys are ignored. */
    static final int RSA_BITS_MIN = 2048;

    private JwksSource() {}

    public static JwtKeys.Source file(Path file) {
        return () -> {
            try (InputStream in = new FileInputStream(file.toFile())) {
                return parse(in.readNBytes(BYTES_MAX + 1), file.toString());
            }
        };
    }

    public static JwtKeys.Source url(URI url, IssuerClient client) {
        return () -> parse(client.get(url).getBytes(StandardCharsets.UTF_8), url.toString());
    }

    /** Returns a source that looks up the URL before each fetch, because the issuer may move its keys. */
    public static JwtKeys.Source discovered(String issuer, IssuerClient client) {
        return () -> url(client.discover(issuer).endpoint("jwks_uri"), client).fetch();
    }

    /** Returns the public keys in the set that can verify signatures. */
    static List<JWK> parse(byte[] jwkSet, String sourceName) throws IOException {
        if (jwkSet.length > BYTES_MAX) {
            throw new IOException(sourceName + " has more than " + BYTES_MAX + " bytes");
        }
        List<Object> entries;
        try {
            entries = JSONObjectUtils.getJSONArray(
                    JSONObjectUtils.parse(new String(jwkSet, StandardCharsets.UTF_8)), "keys");
        } catch (ParseException e) {
            throw new IOException(sourceName + " is not a JWK Set", e);
        }
        if (entries == null) {
            throw new IOException(sourceName + " is not a JWK Set");
        }
        List<JWK> usableKeys =
                entries.stream().flatMap(entry -> usableKey(entry).stream()).toList();
        if (usableKeys.size() > KEYS_MAX) {
            throw new IOException(
                    sourceName + " has " + usableKeys.size() + " keys, at most " + KEYS_MAX + " are allowed");
        }
        if (usableKeys.isEmpty()) {
            throw new NoUsableKeyException(
                    sourceName + " has no RSA key of at least " + RSA_BITS_MIN + " bits or EC key for signatures");
        }
        return usableKeys;
    }

    /** The issuer has published a key set, and none of its keys can be used. It has withdrawn the earlier ones. */
    static final class NoUsableKeyException extends IOException {
        private static final long serialVersionUID = 1;

        NoUsableKeyException(String message) {
            super(message);
        }
    }

    /** A key that cannot be parsed is ignored, as RFC 7517, section 5 asks. */
    @SuppressWarnings("unchecked") // The keys of a JSON object are strings.
    private static Optional<JWK> usableKey(@Nullable Object entry) {
        try {
            return entry instanceof Map<?, ?> key
                    ? Optional.of(JWK.parse((Map<String, Object>) key))
                            .filter(JwksSource::isUsable)
                            .map(JWK::toPublicJWK)
                    : Optional.empty();
        } catch (ParseException | RuntimeException e) {
            return Optional.empty();
        }
    }

    private static boolean isUsable(JWK key) {
        try {
            boolean isSupportedType = key instanceof ECKey ec ? ec.toECPublicKey() != null : key instanceof RSAKey;
            return isSupportedType
                    && (!(key instanceof RSAKey rsa)
                            || rsa.toRSAPublicKey().getModulus().bitLength() >= RSA_BITS_MIN);
        } catch (JOSEException | RuntimeException e) {
            return false;
        }
    }
}
