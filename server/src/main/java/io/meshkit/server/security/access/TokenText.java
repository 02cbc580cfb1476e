package io.meshkit.server.security.access;

import com.google.protobuf.ByteString;
import io.omnirelay.internal.secrets.Sha256;
import io.omnirelay.internal.secrets.Tokens;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Generates, identifies and verifies the text of access tokens. An issued token has the form {@code mkt_<id>_<secret>}.
 * The registry stores only its SHA-256 hash, under its id.
 *
 * <p>A token from the access file (the static list of initial principals) may have any other form; its id is the first
 * half of its hash.
 */
public final class TokenText {
    private static final String PREFIX = Tokens.ISSUED_PREFIX;
    private static final Pattern ISSUED = pattern(PREFIX);
    private static final int ID_BYTES = 8;
    private static final int SECRET_BYTES = 32;
    private static final int FILE_ID_BYTES = 16;

    private TokenText() {}

    /**
     * A newly issued token.
     *
     * @param text the secret text, which only the bearer receives
     * @param sha256 the hash of the text, which is stored
     */
    public record GeneratedToken(String id, String text, ByteString sha256) {
        /** Omits the secret, so that it cannot reach a log. */
        @Override
        public String toString() {
            return id;
        }
    }

    public static GeneratedToken generate(SecureRandom random) {
        return generate(random, PREFIX, "t-");
    }

    /** Returns the pattern of tokens with this prefix. Its group captures the hex digits of the id. */
    static Pattern pattern(String prefix) {
        return Pattern.compile(prefix + "([0-9a-f]{16})_[A-Za-z0-9_-]{43}");
    }

    static GeneratedToken generate(SecureRandom random, String prefix, String idPrefix) {
        byte[] id = new byte[ID_BYTES];
        byte[] secret = new byte[SECRET_BYTES];
        random.nextBytes(id);
        random.nextBytes(secret);
        String hex = HexFormat.of().formatHex(id);
        String text =
                prefix + hex + "_" + Base64.getUrlEncoder().withoutPadding().encodeToString(secret);
        return new GeneratedToken(idPrefix + hex, text, ByteString.copyFrom(Sha256.hash(text)));
    }

    /** Returns the id under which a token with this text would be stored. */
    static String idOf(String text) {
        Matcher issued = ISSUED.matcher(text);
        return issued.matches() ? "t-" + issued.group(1) : fileId(Sha256.hash(text));
    }

    /** Returns the id of a token from the access file, which lists only its hash. */
    static String fileId(byte[] sha256) {
        return "s-" + HexFormat.of().formatHex(Arrays.copyOf(sha256, FILE_ID_BYTES));
    }

    /** Compares the text's hash with the stored one in constant time. */
    static boolean matches(String text, ByteString sha256) {
        return MessageDigest.isEqual(Sha256.hash(text), sha256.toByteArray());
    }
}
