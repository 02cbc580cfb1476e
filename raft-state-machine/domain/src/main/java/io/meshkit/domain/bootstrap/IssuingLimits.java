package io.meshkit.domain.bootstrap;

import static io.meshkit.domain.bootstrap.IssuingPolicyKind.ISSUING_POLICY;

import io.meshkit.api.ErrorCode;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.IssuingPolicy;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The limits that issuing policies place on join tokens and certificates for one SPIFFE id, role, cluster and
 * environment. An issuing policy is a record with which administrators restrict identities, lifetimes and token uses.
 *
 * <p>The most generous matching policy applies, and nothing may be issued if none matches. If the registry has no
 * issuing policies at all, only the built-in limits apply. Immutable.
 */
final class IssuingLimits {
    /** Applies only the built-in limits. */
    static final IssuingLimits NONE = new IssuingLimits("", true, List.of());

    private final String description;
    private final boolean unrestricted;
    private final List<IssuingPolicy> matchingPolicies;

    private IssuingLimits(String description, boolean unrestricted, List<IssuingPolicy> matchingPolicies) {
        this.description = description;
        this.unrestricted = unrestricted;
        this.matchingPolicies = matchingPolicies;
    }

    /**
     * Finds the policies that match the identity.
     *
     * @param spiffeId may end in a wildcard if it is a join token's
     */
    static IssuingLimits forIdentity(
            CommandContext context, String spiffeId, String role, String cluster, String environment) {
        List<IssuingPolicy> allPolicies = ISSUING_POLICY.all(context.view());
        String description = "role " + role + ", " + spiffeId + describePart("cluster", cluster)
                + describePart("environment", environment);
        return new IssuingLimits(
                description,
                allPolicies.isEmpty(),
                allPolicies.stream()
                        .filter(policy -> allows(policy.getRolesList(), role)
                                && allows(policy.getClusterIdsList(), cluster)
                                && allows(policy.getEnvironmentsList(), environment)
                                && (policy.getSpiffeIdsCount() == 0
                                        || policy.getSpiffeIdsList().stream()
                                                .anyMatch(pattern -> SpiffeIds.covers(pattern, spiffeId))))
                        .toList());
    }

    private static String describePart(String noun, String name) {
        return name.isEmpty() ? "" : ", " + noun + " " + name;
    }

    private static boolean allows(List<String> allowed, String value) {
        return allowed.isEmpty() || allowed.contains(value);
    }

    /** Returns an error if policies exist but none matches, otherwise null. */
    @Nullable
    ErrorDetail checkPolicyMatches() {
        return unrestricted || !matchingPolicies.isEmpty()
                ? null
                : Errors.of(
                        ErrorCode.PRECONDITION_FAILED,
                        "no issuing policy covers " + description,
                        "Have an administrator add or extend an issuing policy to cover this identity, with: omnirelay"
                                + " mesh bootstrap policies put NAME --spiffe-id ID --role ROLE");
    }

    /** Returns the longest certificate lifetime that the policies allow, at most {@code limitMs}. */
    long maxCertificateLifetimeMs(long limitMs) {
        return highestLimit(limitMs, policy -> Times.ms(policy.getCertificateLifetimeMax()));
    }

    /** Returns the longest join token lifetime that the policies allow, at most {@code limitMs}. */
    long maxTokenTtlMs(long limitMs) {
        return highestLimit(limitMs, policy -> Times.ms(policy.getTokenTtlMax()));
    }

    /** Returns the highest number of uses of a join token that the policies allow, at most {@code limit}. */
    int maxTokenUses(int limit) {
        return (int) highestLimit(limit, IssuingPolicy::getTokenUsesMax);
    }

    /** Returns the highest limit of any matching policy, at most {@code limit}. A policy's 0 means no limit. */
    private long highestLimit(long limit, ToLongFunction<IssuingPolicy> limitOfPolicy) {
        if (unrestricted) {
            return limit;
        }
        long highestPolicyLimit = 0;
        for (IssuingPolicy policy : matchingPolicies) {
            long max = limitOfPolicy.applyAsLong(policy);
            highestPolicyLimit = Math.max(highestPolicyLimit, max > 0 ? max : limit);
        }
        return Math.min(highestPolicyLimit, limit);
    }

    /** Returns the error for a request that exceeds what the policies allow. */
    ErrorDetail limitExceededError(String field, String requested, String allowed) {
        return Errors.ofField(
                ErrorCode.LIMIT_EXCEEDED,
                field,
                field + " is " + requested + ", but the issuing policies allow at most " + allowed + " for "
                        + description,
                "Specify a lower value, or omit it.");
    }
}
