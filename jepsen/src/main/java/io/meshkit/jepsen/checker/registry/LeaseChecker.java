package io.meshkit.jepsen.checker.registry;

import com.google.gson.JsonElement;
import io.meshkit.jepsen.checker.Attempt;
import io.meshkit.jepsen.checker.Checker;
import io.meshkit.jepsen.checker.Findings;
import io.meshkit.jepsen.history.History;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Checks in a fault test's history that no lease expires early. A successful grant or keep-alive promises that the
 * lease exists until one TTL after the request was sent. No later read or keep-alive may find it gone before then,
 * unless a revocation may have been applied.
 */
public final class LeaseChecker extends Checker {
    private static final String OBSERVATIONS = "lease observations";
    private static final Set<String> EXPIRED_ERROR_CODES = Set.of("LEASE_EXPIRED", "NOT_FOUND");

    public LeaseChecker() {
        // The verdict is VALID only if at least one observation (a read or keep-alive of a lease) was checked.
        super("never-early", OBSERVATIONS);
    }

    @Override
    protected void check(History history, Findings findings) {
        TreeMap<String, List<Attempt>> byKey =
                Attempt.byKey(history, attempt -> attempt.opName().startsWith("lease-"));
        findings.count("leases", byKey.size());
        byKey.forEach((key, attempts) -> {
            for (Attempt observation : attempts) {
                if (isObservation(observation)) {
                    checkObservation(findings, key, observation, attempts);
                }
            }
        });
    }

    private static void checkObservation(Findings findings, String key, Attempt observation, List<Attempt> attempts) {
        findings.count(OBSERVATIONS, 1);
        if (!foundExpired(observation) || observation.completion() == null) {
            return;
        }
        findings.count("seen gone", 1);
        for (Attempt promise : attempts) {
            Long ttlMs = promise.longDetail("ttlMs");
            if (!isPromise(promise) || ttlMs == null || !promise.precedes(observation)) {
                continue;
            }
            long promisedUntilNanos = promise.invocation().timeNanos() + TimeUnit.MILLISECONDS.toNanos(ttlMs);
            long observedNanos = observation.completion().timeNanos();
            if (observedNanos < promisedUntilNanos && !mayBeRevoked(attempts, promise, observation)) {
                findings.violation(
                        "lease " + key + " expired too early",
                        Attempt.events(promise, observation),
                        String.format(
                                Locale.ROOT,
                                "its TTL was %d ms, but it was reported as expired %.3f ms early",
                                ttlMs,
                                (promisedUntilNanos - observedNanos) / 1e6));
                return;
            }
        }
    }

    private static boolean isPromise(Attempt attempt) {
        return attempt.isOk()
                // A deduplicated retry repeats the first response, and renews nothing.
                && attempt.detail("replayed") == null
                && (attempt.opName().equals("lease-grant") || attempt.opName().equals("lease-keepalive"));
    }

    private static boolean isObservation(Attempt attempt) {
        return (attempt.opName().equals("lease-read") && attempt.isOk())
                || (attempt.opName().equals("lease-keepalive") && (attempt.isOk() || foundExpired(attempt)));
    }

    private static boolean foundExpired(Attempt attempt) {
        if (attempt.opName().equals("lease-read")) {
            JsonElement exists = attempt.operation().value();
            return attempt.isOk() && exists.isJsonPrimitive() && !exists.getAsBoolean();
        }
        String error = attempt.stringDetail("error");
        return attempt.isFail() && error != null && EXPIRED_ERROR_CODES.contains(error);
    }

    /** Returns true if a revocation may have been applied between the two operations. */
    private static boolean mayBeRevoked(List<Attempt> attempts, Attempt promise, Attempt observation) {
        return attempts.stream()
                .anyMatch(attempt -> attempt.opName().equals("lease-revoke")
                        && !attempt.isFail()
                        && !attempt.precedes(promise)
                        && attempt.operation().callPosition()
                                < observation.operation().returnPosition());
    }
}
