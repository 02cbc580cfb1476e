package io.meshkit.client;

import com.google.protobuf.Timestamp;
import io.meshkit.v1.HeldRight;
import io.meshkit.v1.WhoAmIResponse;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Computes when a client should renew its credential, and when it should warn that the credential or one of its
 * bindings (role grants) is about to expire. All times are by the registry's clock.
 *
 * @param caller the latest {@code WhoAmI} response, which describes the credential
 * @param lifetime the total lifetime of the credential, or null if it is unknown
 */
record CredentialExpiry(WhoAmIResponse caller, @Nullable Duration lifetime) {
    private static final Duration WARNING_MAX = Duration.ofDays(14);

    static Instant instant(Timestamp time) {
        return Instant.ofEpochSecond(time.getSeconds(), time.getNanos());
    }

    /**
     * Returns when to renew, which is between a third and a half of the lifetime, or null if the credential is not
     * renewable. In a fleet that shares a token, the first instance renews it for all.
     *
     * @param random this client's jitter, in [0, 1)
     */
    @Nullable
    Instant renewAt(double random) {
        // (4 - random) / 6 is the share of the lifetime that remains at the renewal: between 1/2 and 2/3.
        return caller.getRenewable() && lifetime != null
                ? expiresAt().minusMillis((long) (lifetime.toMillis() * (4 - random) / 6))
                : null;
    }

    CredentialStatus status(Instant now) {
        HeldRight right = firstToExpire();
        Instant bindingEnd = right == null ? Instant.MAX : expiryOf(right);
        Instant end = bindingEnd.isBefore(expiresAt()) ? bindingEnd : expiresAt();
        if (end.equals(Instant.MAX)) {
            return new CredentialStatus(null, false, null);
        }
        String warning = null;
        if (now.plus(warningPeriod()).isAfter(expiresAt())) {
            warning = describeExpiry("The credential", expiresAt(), now) + advice(now);
        } else if (right != null && now.plus(bindingWarningPeriod()).isAfter(bindingEnd)) {
            warning = describeExpiry("The binding " + right.getBinding(), bindingEnd, now)
                    + "An administrator must grant the access again.";
        }
        // Renewing postpones the end only if the credential expires before the binding.
        return new CredentialStatus(end, caller.getRenewable() && end.isBefore(bindingEnd), warning);
    }

    private Instant expiresAt() {
        return caller.hasExpiresAt() ? instant(caller.getExpiresAt()) : Instant.MAX;
    }

    private boolean isToken() {
        return caller.getMethod().equals("token");
    }

    /** Returns how long before expiry to warn. A renewable credential warns only once its renewal is overdue. */
    private Duration warningPeriod() {
        if (lifetime == null) {
            return WARNING_MAX;
        }
        // Warn during the last sixth of the lifetime of a certificate or JWT, the last third for a renewable token, and
        // the last half for any other token.
        Duration fractionOfLifetime = lifetime.dividedBy(!isToken() ? 6 : caller.getRenewable() ? 3 : 2);
        return fractionOfLifetime.compareTo(WARNING_MAX) < 0 ? fractionOfLifetime : WARNING_MAX;
    }

    /** Returns how long before a binding's expiry to warn. A non-renewable token's bindings often expire with it. */
    private Duration bindingWarningPeriod() {
        return isToken() && !caller.getRenewable() ? warningPeriod() : WARNING_MAX;
    }

    private String describeExpiry(String subject, Instant end, Instant now) {
        return subject + " of " + caller.getPrincipal() + (now.isBefore(end) ? " expires at " : " expired at ")
                + end.truncatedTo(ChronoUnit.SECONDS) + ". ";
    }

    private String advice(Instant now) {
        if (!isToken() || !now.isBefore(expiresAt())) {
            return "Renew or replace it.";
        }
        return caller.getRenewable()
                ? "Its renewal has failed so far. Check the connection to the registry."
                : "It is not renewable. Replace it, or have an administrator run: omnirelay mesh access tokens"
                        + " make-renewable " + caller.getCredentialId();
    }

    /** Returns the permission that expires first, ignoring one that another binding grants for longer. */
    private @Nullable HeldRight firstToExpire() {
        Map<HeldRight, HeldRight> longestGrants = new HashMap<>();
        for (HeldRight right : caller.getRightsList()) {
            longestGrants.merge(
                    right.toBuilder().clearBinding().clearExpiresAt().build(),
                    right,
                    (one, other) -> expiryOf(one).isAfter(expiryOf(other)) ? one : other);
        }
        return longestGrants.values().stream()
                .min(Comparator.comparing(CredentialExpiry::expiryOf).thenComparing(HeldRight::getBinding))
                .orElse(null);
    }

    private static Instant expiryOf(HeldRight right) {
        return right.hasExpiresAt() ? instant(right.getExpiresAt()) : Instant.MAX;
    }
}
