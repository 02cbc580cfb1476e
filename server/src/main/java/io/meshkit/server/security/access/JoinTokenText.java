package io.meshkit.server.security.access;

import java.security.SecureRandom;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Generates and parses the text of a join token, the secret that a new workload or member exchanges for a certificate.
 * The format is {@code mkj_<id>_<secret>_<anchor>}. The anchor is the SHA-256 hash of the servers' CA, with which the
 * joining process verifies the registry before it sends anything. Only the part before the anchor is sent; the registry
 * finds the token by its id, and compares the hash of that part with the stored one.
 */
public final class JoinTokenText {
    private static final String PREFIX = "mkj_";
    private static final String ID_PREFIX = "j-";
    private static final Pattern SENT_PART_PATTERN = TokenText.pattern(PREFIX);

    private JoinTokenText() {}

    static boolean isJoinToken(String text) {
        return text.startsWith(PREFIX);
    }

    /** Returns the token's id, or empty if the text is malformed. */
    static Optional<String> idOf(String text) {
        Matcher matcher = SENT_PART_PATTERN.matcher(text);
        return matcher.matches() ? Optional.of(ID_PREFIX + matcher.group(1)) : Optional.empty();
    }

    /**
     * Generates a join token. The returned hash covers only the part before the anchor.
     *
     * @param anchorSha256 the hash of the servers' CA, as 64 hex digits
     */
    public static TokenText.GeneratedToken generate(SecureRandom random, String anchorSha256) {
        TokenText.GeneratedToken sentPart = TokenText.generate(random, PREFIX, ID_PREFIX);
        return new TokenText.GeneratedToken(sentPart.id(), sentPart.text() + "_" + anchorSha256, sentPart.sha256());
    }
}
