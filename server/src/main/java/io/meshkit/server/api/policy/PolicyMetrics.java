package io.meshkit.server.api.policy;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.omnirelay.transport.policy.Evaluation;
import io.omnirelay.transport.policy.PolicyFinding.Severity;
import io.omnirelay.transport.policy.PolicyObserver;
import io.omnirelay.transport.policy.TransportPolicy.Verdict;
import io.omnirelay.transport.policy.Way;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of the transport policy, which restricts the transports and encodings that clients may use. It counts
 * calls by endpoint, transport and encoding, and downgrades (calls that used an allowed but not preferred combination)
 * by reason. It also exports the current policy's violations, warnings and exceptions (temporary exemptions for an
 * endpoint or a category of endpoints).
 *
 * <p>All label values come from bounded sets. Thread-safe.
 */
public final class PolicyMetrics implements PolicyObserver {
    private static final String EXCEPTION_EXPIRY = "omnirelay_policy_exception_expiry_seconds{";

    private final MetricRegistry registry;
    private final LongSupplier clockMs;
    private final ConcurrentHashMap<CallKey, Counters> calls = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<String, Counter> downgrades = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<String, Counter> openCalls = new ConcurrentHashMap<>();
    private volatile @Nullable Evaluation evaluation;

    /** An endpoint and a {@link Way}, which is a combination of a transport and an encoding. */
    record CallKey(String endpoint, Way way) {}

    record Counters(Counter calls, Counter refused) {}

    /** @param clockMs Unix ms */
    public PolicyMetrics(MetricRegistry registry, LongSupplier clockMs) {
        this.registry = registry;
        this.clockMs = clockMs;
        gauge(
                "omnirelay_policy_endpoints",
                () -> fromEvaluation(e -> e.endpoints().size()));
        gauge(
                "omnirelay_policy_violations",
                () -> fromEvaluation(e -> e.violations().size()));
        gauge("omnirelay_policy_warnings", () -> fromEvaluation(e -> (int) e.count(Severity.WARNING)));
        gauge(
                "omnirelay_policy_exceptions",
                () -> fromEvaluation(e -> e.exceptions().size()));
        gauge("omnirelay_policy_downgrade_ratio", () -> {
            Evaluation current = evaluation;
            return current == null ? 0 : current.downgradeRatio();
        });
    }

    private void gauge(String name, Gauge<Number> value) {
        registry.register(name, value);
    }

    private int fromEvaluation(java.util.function.ToIntFunction<Evaluation> extractor) {
        Evaluation current = evaluation;
        return current == null ? 0 : extractor.applyAsInt(current);
    }

    /**
     * Updates the metrics for a new policy, including the time until each target's next temporary exception expires.
     */
    synchronized void recordEvaluation(Evaluation newEvaluation) {
        registry.counter("omnirelay_policy_evaluations_total").inc();
        evaluation = newEvaluation;
        Map<String, Instant> earliestExpiryByTarget = new TreeMap<>();
        newEvaluation
                .exceptions()
                .forEach(exception -> earliestExpiryByTarget.merge(
                        targetLabel(exception.target(), newEvaluation),
                        OffsetDateTime.parse(exception.expires()).toInstant(),
                        (a, b) -> a.isBefore(b) ? a : b));
        registry.removeMatching((name, metric) -> name.startsWith(EXCEPTION_EXPIRY));
        earliestExpiryByTarget.forEach((target, expires) -> gauge(
                EXCEPTION_EXPIRY + "target=\"" + target + "\"}",
                () -> (expires.toEpochMilli() - clockMs.getAsLong()) / 1e3));
    }

    /** Counts a policy document from the registry that was ignored because it conflicts with this node's settings. */
    void recordIgnoredDocument() {
        registry.counter("omnirelay_policy_live_ignored_total").inc();
    }

    /** Returns the target as a label, or "unknown" if this version has no such endpoint or category. */
    private static String targetLabel(String target, Evaluation evaluation) {
        return evaluation.endpoints().stream()
                        .anyMatch(e -> e.name().equals(target) || e.category().equals(target))
                ? target
                : "unknown";
    }

    /** Counts a call. {@code reason} says why it was a downgrade, and is null if it was none. */
    @Override
    public void called(String endpoint, Way way, Verdict verdict, @Nullable String reason) {
        Counters counters = calls.computeIfAbsent(new CallKey(endpoint, way), this::registerCounters);
        counters.calls().inc();
        if (verdict == Verdict.FORBIDDEN) {
            counters.refused().inc();
        } else {
            openCalls(way).inc();
        }
        if (reason != null) {
            downgrades
                    .computeIfAbsent(reason, r -> registry.counter("omnirelay_downgrades_total{reason=\"" + r + "\"}"))
                    .inc();
        }
    }

    @Override
    public void ended(Way way) {
        openCalls(way).dec();
    }

    private Counter openCalls(Way way) {
        return openCalls.computeIfAbsent(way.transport().label(), transport -> {
            Counter counter = new Counter();
            gauge("omnirelay_calls_open{transport=\"" + transport + "\"}", counter::getCount);
            return counter;
        });
    }

    private Counters registerCounters(CallKey key) {
        String labels = "{endpoint=\"" + key.endpoint() + "\",transport=\""
                + key.way().transport().label() + "\",encoding=\""
                + key.way().encoding().label() + "\"}";
        return new Counters(
                registry.counter("omnirelay_negotiated_total" + labels),
                registry.counter("omnirelay_policy_refused_total" + labels));
    }

    /** Returns the call counters by endpoint, transport and encoding. */
    Map<CallKey, Counters> calls() {
        return calls;
    }

    /** Downgrades so far, by reason. */
    Map<String, Counter> downgrades() {
        return downgrades;
    }

    /** Calls in progress, by transport. */
    Map<String, Counter> openCalls() {
        return openCalls;
    }

    @Nullable
    Evaluation evaluation() {
        return evaluation;
    }
}
