package io.meshkit.domain.bootstrap;

import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Validates and matches SPIFFE ids, the {@code spiffe://} URIs that identify workloads and quorum members in their
 * certificates. Join tokens and issuing policies may name a pattern instead of an id: a trailing {@code /*} matches any
 * single path segment.
 */
public final class SpiffeIds {
    private static final Pattern ID = Pattern.compile("spiffe://[a-z0-9._-]{1,128}(/[A-Za-z0-9._-]+)+");
    private static final Pattern DOT_SEGMENT = Pattern.compile(".*/\\.{1,2}(/.*)?");
    private static final String ANY_SEGMENT = "/*";
    private static final String ANY_PATH = "/**";
    /** Matches the path {@code /node}, which is reserved for the quorum's own members, and everything below it. */
    private static final Pattern MEMBER_PATH = Pattern.compile("spiffe://[^/]*/node(/.*)?");

    private static final Pattern MEMBER_ID = Pattern.compile("spiffe://[^/]+/node/([^/]+)");

    private SpiffeIds() {}

    /** Checks the id or pattern of a workload's join token. */
    static void checkTokenPattern(String field, String pattern, Check check) {
        checkSyntax(field, pattern, check);
        check.that(
                !isInMemberPath(pattern),
                () -> Errors.invalid(
                        field,
                        Check.quote(pattern) + " is reserved for members of the quorum",
                        "Use a path that does not begin with node/, such as workload/gateway/*"));
    }

    private static void checkSyntax(String field, String pattern, Check check) {
        String fixedPrefix =
                isPattern(pattern) ? pattern.substring(0, pattern.length() - ANY_SEGMENT.length()) : pattern;
        check.that(
                isId(fixedPrefix) && pattern.length() <= DomainLimits.SPIFFE_ID_MAX,
                () -> Errors.invalid(
                        field,
                        "invalid SPIFFE id " + Check.quote(pattern),
                        "Use spiffe://TRUST-DOMAIN/PATH with at most " + DomainLimits.SPIFFE_ID_MAX
                                + " characters. Path segments may contain letters, digits, dots, underscores and"
                                + " hyphens. A final /* matches any one segment."));
    }

    /**
     * Checks a policy's pattern, which may also match members' ids, or end in {@code /**} for any number of segments.
     */
    static void checkPolicyPattern(String field, String pattern, Check check) {
        // Drop one asterisk, so that the pattern is checked like one for a single segment.
        checkSyntax(field, pattern.endsWith(ANY_PATH) ? pattern.substring(0, pattern.length() - 1) : pattern, check);
    }

    /** Returns true if the policy's pattern matches everything that the given id or pattern matches. */
    static boolean covers(String policyPattern, String pattern) {
        if (policyPattern.equals(pattern)) {
            return true;
        }
        return policyPattern.endsWith(ANY_PATH)
                ? pattern.startsWith(policyPattern.substring(0, policyPattern.length() - 2))
                : isPattern(policyPattern)
                        && !isPattern(pattern)
                        && resolve(policyPattern, pattern).isPresent();
    }

    /** Returns true if the text is a complete SPIFFE id and not a pattern. */
    static boolean isId(String id) {
        return id.length() <= DomainLimits.SPIFFE_ID_MAX
                && ID.matcher(id).matches()
                && !DOT_SEGMENT.matcher(id).matches();
    }

    /** Returns true if the id or pattern is in the path of the quorum's members. */
    static boolean isInMemberPath(String pattern) {
        return MEMBER_PATH.matcher(pattern).matches();
    }

    /** Returns the node named in a member's id, or null if the id is not a member's. */
    public static @Nullable String memberNodeId(String id) {
        Matcher matcher = MEMBER_ID.matcher(id);
        return matcher.matches() ? matcher.group(1) : null;
    }

    static boolean isPattern(String pattern) {
        return pattern.endsWith(ANY_SEGMENT);
    }

    /**
     * Returns the id that a joining workload gets.
     *
     * @param requestedId the requested id; empty for the token's own id
     * @return empty if the token is not valid for the requested id
     */
    static Optional<String> resolve(String pattern, String requestedId) {
        if (!isPattern(pattern)) {
            return requestedId.isEmpty() || requestedId.equals(pattern) ? Optional.of(pattern) : Optional.empty();
        }
        String fixedPrefix = pattern.substring(0, pattern.length() - 1);
        boolean matches = isId(requestedId)
                && requestedId.startsWith(fixedPrefix)
                && requestedId.indexOf('/', fixedPrefix.length()) < 0;
        return matches ? Optional.of(requestedId) : Optional.empty();
    }
}
