package io.meshkit.jepsen.checker.registry;

import io.meshkit.jepsen.checker.Attempt;
import io.meshkit.jepsen.checker.Checker;
import io.meshkit.jepsen.checker.Findings;
import io.meshkit.jepsen.checker.RetryMerger;
import io.meshkit.jepsen.history.Event;
import io.meshkit.jepsen.history.History;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Checks in a fault test's history (its recorded client operations) that a lock never has two holders at the same time.
 *
 * <p>A client may rely on the lock from the response that granted it until it begins to release it, or until one TTL
 * after it sent its last successful request. These spans must not overlap for different holders.
 */
public final class MutualExclusionChecker extends Checker {
    private static final String SPANS = "periods of lock ownership";

    /** A period in which a client may rely on the lock. It includes {@code fromNanos} and excludes {@code toNanos}. */
    private record Span(String holder, Event grantEvent, Event endEvent, long fromNanos, long toNanos) {}

    public MutualExclusionChecker() {
        super("one-holder", SPANS);
    }

    @Override
    protected void check(History history, Findings findings) {
        // The retries of a request are merged into one operation first.
        TreeMap<String, List<Attempt>> byKey = Attempt.byKey(
                RetryMerger.merge(history), attempt -> attempt.opName().startsWith("lock-"));
        byKey.forEach((key, attempts) -> checkNoOverlap(findings, key, holdingSpans(attempts)));
    }

    private static List<Span> holdingSpans(List<Attempt> attempts) {
        List<Span> spans = new ArrayList<>();
        for (Attempt attempt : attempts) {
            Event response = attempt.completion();
            boolean isGrant = attempt.isOk()
                    && (attempt.opName().equals("lock-acquire")
                            || attempt.opName().equals("lock-renew"));
            Long ttlMs = attempt.longDetail("ttlMs");
            if (!isGrant || response == null || ttlMs == null) {
                continue;
            }
            long endNanos = attempt.invocation().timeNanos() + TimeUnit.MILLISECONDS.toNanos(ttlMs);
            Event endEvent = attempt.invocation();
            Attempt release = findRelease(attempts, attempt);
            if (release != null && release.invocation().timeNanos() < endNanos) {
                endNanos = release.invocation().timeNanos();
                endEvent = release.invocation();
            }
            if (response.timeNanos() < endNanos) {
                spans.add(
                        new Span(FencingChecker.holderOf(attempt), response, endEvent, response.timeNanos(), endNanos));
            }
        }
        spans.sort(Comparator.comparingLong(Span::fromNanos));
        return spans;
    }

    /** Returns the first release that the same holder invoked after it invoked the grant, or null. */
    private static @Nullable Attempt findRelease(List<Attempt> attempts, Attempt grant) {
        for (Attempt attempt : attempts) {
            if (attempt.opName().equals("lock-release")
                    && attempt.operation().callPosition() > grant.operation().callPosition()
                    && FencingChecker.holderOf(attempt).equals(FencingChecker.holderOf(grant))) {
                return attempt;
            }
        }
        return null;
    }

    private static void checkNoOverlap(Findings findings, String key, List<Span> spans) {
        Span latestEndingSpan = null;
        for (Span span : spans) {
            findings.count(SPANS, 1);
            boolean overlaps = latestEndingSpan != null
                    && span.fromNanos < latestEndingSpan.toNanos
                    && !Objects.equals(span.holder, latestEndingSpan.holder);
            if (overlaps && latestEndingSpan != null) {
                findings.violation(
                        "lock " + key + " has two holders",
                        List.of(latestEndingSpan.grantEvent, span.grantEvent),
                        String.format(
                                java.util.Locale.ROOT,
                                "%s holds it for another %.3f ms when %s gets it",
                                latestEndingSpan.holder,
                                (latestEndingSpan.toNanos - span.fromNanos) / 1e6,
                                span.holder));
            }
            if (latestEndingSpan == null || span.toNanos > latestEndingSpan.toNanos) {
                latestEndingSpan = span;
            }
        }
    }
}
