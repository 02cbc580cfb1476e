package io.meshkit.domain.bootstrap;

import com.google.protobuf.Duration;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.internal.Quantities;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.ErrorDetail;
import org.jspecify.annotations.Nullable;

/**
 * Determines the lifetime of a new certificate from the requested lifetime, the limit of the join token and the limits
 * of the issuing policies. Used for both joins and renewals.
 *
 * @param requestedLifetime the requested lifetime; null if none was requested
 * @param tokenMaxMs the maximum allowed by the join token, the secret that the workload exchanged for its first
 *     certificate
 * @param tokenLimitPhrase the phrase for that limit in an error message, such as "the join token allows"
 * @param limits the limits from the issuing policies, with which administrators restrict certificates
 */
record CertificateLifetime(
        @Nullable Duration requestedLifetime, long tokenMaxMs, String tokenLimitPhrase, IssuingLimits limits) {
    private static final String FIELD = "lifetime";

    /** Checks the requested lifetime against the fixed limits. */
    static void check(Duration requestedLifetime, Check check) {
        check.duration(
                FIELD,
                requestedLifetime,
                DomainLimits.CERTIFICATE_LIFETIME_MS_MIN,
                DomainLimits.CERTIFICATE_LIFETIME_MS_MAX);
    }

    /**
     * Returns an error if the requested lifetime is too long, or if issuing policies exist but none matches; else null.
     */
    @Nullable
    ErrorDetail checkAllowed() {
        if (requestedLifetime != null && Times.ms(requestedLifetime) > tokenMaxMs) {
            return Errors.ofField(
                    ErrorCode.LIMIT_EXCEEDED,
                    "lifetime",
                    "the requested certificate lifetime is " + Quantities.formatMs(Times.ms(requestedLifetime))
                            + ", but " + tokenLimitPhrase + " at most " + Quantities.formatMs(tokenMaxMs),
                    "Specify a shorter lifetime, or omit it.");
        }
        ErrorDetail noPolicyError = limits.checkPolicyMatches();
        return noPolicyError == null && requestedLifetime != null && Times.ms(requestedLifetime) > maxMs()
                ? limits.limitExceededError(
                        FIELD, Quantities.formatMs(Times.ms(requestedLifetime)), Quantities.formatMs(maxMs()))
                : noPolicyError;
    }

    /** Returns the requested lifetime if there is one, otherwise the default capped at the maximum. */
    long effectiveMs(long defaultMs) {
        return requestedLifetime != null ? Times.ms(requestedLifetime) : Math.min(defaultMs, maxMs());
    }

    private long maxMs() {
        return limits.maxCertificateLifetimeMs(tokenMaxMs);
    }
}
