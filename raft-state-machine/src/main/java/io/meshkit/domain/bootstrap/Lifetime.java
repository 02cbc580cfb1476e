package io.meshkit.domain.bootstrap;

import com.google.protobuf.Duration;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.ErrorDetail;
import org.jspecify.annotations.Nullable;

/**
 * The lifetime of a new certificate: what was requested and what is allowed.
 *
 * @param asked      null if none was requested
 * @param tokenMaxMs the limit of its join token
 * @param tokenSays  how an error names that limit: "the join token allows"
 * @param limits     of the issuing policies
 */
record Lifetime(@Nullable Duration asked, long tokenMaxMs, String tokenSays, IssuingLimits limits) {
    private static final String FIELD = "lifetime";

    /** Checks the requested lifetime against the fixed limits. */
    static void check(Duration asked, Check check) {
        check.duration(
                FIELD, asked, DomainLimits.CERTIFICATE_LIFETIME_MS_MIN, DomainLimits.CERTIFICATE_LIFETIME_MS_MAX);
    }

    /** Why the requested lifetime, or any at all, is not allowed, or null. */
    @Nullable
    ErrorDetail refusal() {
        if (asked != null && Times.ms(asked) > tokenMaxMs) {
            return Errors.ofField(
                    ErrorCode.LIMIT_EXCEEDED,
                    FIELD,
                    "lifetime is " + Times.ms(asked) + " ms, " + tokenSays + " " + tokenMaxMs,
                    "ask for less, or leave it out");
        }
        ErrorDetail uncovered = limits.refusal();
        return uncovered == null && asked != null && Times.ms(asked) > maxMs()
                ? limits.exceeded(FIELD, Times.ms(asked) + " ms", maxMs() + " ms")
                : uncovered;
    }

    /** The requested lifetime, or else the usual one, reduced to what is allowed. */
    long ms(long usualMs) {
        return asked != null ? Times.ms(asked) : Math.min(usualMs, maxMs());
    }

    private long maxMs() {
        return limits.certificateLifetimeMs(tokenMaxMs);
    }
}
