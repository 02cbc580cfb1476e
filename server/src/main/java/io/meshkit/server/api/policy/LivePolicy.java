package io.meshkit.server.api.policy;

import io.meshkit.domain.Applied;
import io.meshkit.domain.config.ConfigKind;
import io.meshkit.raft.ApplyListener;
import io.meshkit.raft.Replica;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.v1.ConfigDocument;
import io.omnirelay.transport.policy.Categories;
import io.omnirelay.transport.policy.PolicyDocument;
import io.omnirelay.transport.policy.PolicyEndpoint;
import io.omnirelay.transport.policy.PolicyEvaluator;
import io.omnirelay.transport.policy.PolicyFinding;
import io.omnirelay.transport.policy.PolicyFinding.Severity;
import io.omnirelay.transport.policy.PolicyReader;
import io.omnirelay.transport.policy.TransportPolicyGate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the enforced transport policy up to date. That policy, which restricts the transports and encodings that
 * clients may use, combines this node's configuration (the host policy) with a config document stored in the registry
 * (the live document). A document that conflicts with this node's settings is ignored.
 *
 * <p>On every change, the document is read from the store instead of the event, so that no order of events can leave an
 * older one in force. Thread-safe.
 */
public final class LivePolicy implements ApplyListener {
    private static final Logger LOG = LoggerFactory.getLogger(LivePolicy.class);

    /** The state of a live document that conflicts with this node's settings. */
    private static final String IGNORED = "ignored";

    private volatile ServerConfig.Policy hostPolicy;
    private final List<PolicyEndpoint> endpoints;
    private final TransportPolicyGate gate;
    private final PolicyMetrics metrics;
    private final Executor executor;
    private final LongSupplier clockMs;
    private final Replica replica;
    private volatile String documentState = "none";

    /**
     * Creates the policy and loads the live document.
     *
     * @param hostPolicy the policy in this node's configuration
     * @param http3 whether HTTP/3 is served
     * @param clockMs the time in Unix ms
     */
    public LivePolicy(
            ServerConfig.Policy hostPolicy,
            boolean http3,
            TransportPolicyGate gate,
            PolicyMetrics metrics,
            Replica replica,
            Executor executor,
            LongSupplier clockMs) {
        this.hostPolicy = hostPolicy;
        this.endpoints = PolicyEndpoints.of(http3);
        this.gate = gate;
        this.metrics = metrics;
        this.replica = replica;
        this.executor = executor;
        this.clockMs = clockMs;
        reload();
    }

    /** Returns the policy from this node's configuration that is in force. */
    public ServerConfig.Policy hostPolicy() {
        return hostPolicy;
    }

    /**
     * Replaces the host policy.
     *
     * @throws IllegalArgumentException if it conflicts with the document; nothing has changed
     */
    public synchronized void replaceHostPolicy(ServerConfig.Policy next) {
        ServerConfig.Policy previousPolicy = hostPolicy;
        boolean wasIgnored = documentState.equals(IGNORED);
        hostPolicy = next;
        List<PolicyFinding> violations = reload();
        if (!violations.isEmpty() && wasIgnored) {
            // The document was already being ignored, so it must not block this change.
            apply(PolicyDocument.EMPTY, List.of(), IGNORED);
        } else if (!violations.isEmpty()) {
            hostPolicy = previousPolicy;
            reload();
            throw new IllegalArgumentException(
                    "with config document " + PolicyRule.DOCUMENT + ", " + violations.getFirst());
        }
    }

    /**
     * Returns the state of the live document: "none" (absent), "in-force", "switched-off" (disabled in this node's
     * configuration) or "ignored" (conflicting).
     */
    String documentState() {
        return documentState;
    }

    @Override
    public void onApplied(long index, Applied applied) {
        if (applied.hasChange(change -> change.getKind().equals(ConfigKind.CONFIG.name())
                && change.getName().equals(PolicyRule.DOCUMENT))) {
            reloadAsync();
        }
    }

    @Override
    public void onStateReplaced(long index) {
        reloadAsync();
    }

    private void reloadAsync() {
        try {
            executor.execute(this::reload);
        } catch (RejectedExecutionException e) {
            LOG.debug("The node is stopping; its transport policy is not updated");
        }
    }

    /** Reads and applies the document. Returns the violations that prevented that, if any. */
    private synchronized List<PolicyFinding> reload() {
        ConfigDocument document;
        try (StoreSnapshot snapshot = replica.snapshot()) {
            document = ConfigKind.CONFIG.get(snapshot, ConfigKind.CONFIG.ref(PolicyRule.DOCUMENT));
        } catch (RuntimeException e) {
            LOG.warn(
                    "Failed to read the transport policy document; keeping the current policy, so this"
                            + " node may not enforce the latest change. To read the document again, restart the node",
                    e);
            return List.of();
        }
        if (document == null) {
            return apply(PolicyDocument.EMPTY, List.of(), "none");
        } else if (!hostPolicy.live()) {
            return apply(PolicyDocument.EMPTY, List.of(), "switched-off");
        } else {
            PolicyReader.Read parseResult = PolicyReader.read(document.getDocument());
            return apply(parseResult.document(), parseResult.findings(), "in-force");
        }
    }

    /**
     * Enforces the host policy combined with the document and enters the given state, unless there are violations,
     * which it returns.
     */
    private List<PolicyFinding> apply(PolicyDocument liveDocument, List<PolicyFinding> parseFindings, String next) {
        PolicyEvaluator.Result result = PolicyEvaluator.evaluate(
                hostPolicy.document().and(liveDocument),
                Categories.defaults(),
                endpoints,
                Severity.WARNING,
                Instant.ofEpochMilli(clockMs.getAsLong()));
        List<PolicyFinding> violations = new ArrayList<>(parseFindings);
        result.evaluation().violations().stream()
                // An expired policy exception (a temporary exemption) is not a violation; it just stops applying.
                .filter(finding -> !finding.rule().equals("exception-expired"))
                .forEach(violations::add);
        if (!violations.isEmpty()) {
            LOG.error(
                    "Config document {} is invalid or conflicts with this node's settings, and is ignored; it"
                            + " violates the rules {}. The previous transport policy stays in use; correct the"
                            + " document or the settings. The rules are explained in"
                            + " docs/reference/transport.md#rules",
                    PolicyRule.DOCUMENT,
                    violations.stream().map(PolicyFinding::rule).toList());
            metrics.recordIgnoredDocument();
            documentState = IGNORED;
            return violations;
        }
        // Start enforcing the new policy on incoming calls.
        gate.policy(result.policy());
        metrics.recordEvaluation(result.evaluation());
        if (!documentState.equals(next)) {
            LOG.info("The state of config document {} is now: {}", PolicyRule.DOCUMENT, next);
        }
        documentState = next;
        return List.of();
    }
}
