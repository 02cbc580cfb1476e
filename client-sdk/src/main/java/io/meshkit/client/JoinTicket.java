package io.meshkit.client;

import io.meshkit.api.RegistryException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A parsed join token, which a new workload exchanges for a certificate with a {@link Joiner}. Immutable.
 *
 * @param id the token's id in the registry, {@code j-…}
 * @param bearer the secret that is sent to the registry
 * @param anchorSha256 the hex fingerprint of the servers' CA certificates, with which the servers are verified
 */
public record JoinTicket(String id, String bearer, String anchorSha256) {
    /** Matches {@code mkj_ID_SECRET_FINGERPRINT}. The part before the fingerprint is the bearer token. */
    private static final Pattern TOKEN_FORMAT =
            Pattern.compile("(mkj_([0-9a-f]{16})_[A-Za-z0-9_-]{43})_([0-9a-f]{64})");

    /** Parses a token, or throws a {@link RegistryException} with INVALID_REQUEST that does not quote it. */
    public static JoinTicket parse(String text) {
        Matcher matcher = TOKEN_FORMAT.matcher(text.strip());
        if (!matcher.matches()) {
            throw RegistryException.invalid(
                    "the join token is malformed",
                    "Pass the whole token as omnirelay mesh bootstrap issue-token printed it. Its format is"
                            + " mkj_ID_SECRET_FINGERPRINT.");
        }
        return new JoinTicket("j-" + matcher.group(2), matcher.group(1), matcher.group(3));
    }

    /** Returns the token's id, and omits the secret. */
    @Override
    public String toString() {
        return id;
    }
}
