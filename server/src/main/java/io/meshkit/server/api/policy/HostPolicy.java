package io.meshkit.server.api.policy;

import io.meshkit.server.runtime.config.ConfigException;
import io.meshkit.server.runtime.config.ServerConfig;
import io.omnirelay.transport.policy.Categories;
import io.omnirelay.transport.policy.PolicyDocument;
import io.omnirelay.transport.policy.PolicyEndpoint;
import io.omnirelay.transport.policy.PolicyEvaluator;
import io.omnirelay.transport.policy.PolicyFinding;
import io.omnirelay.transport.policy.PolicyFinding.Severity;
import java.time.Instant;
import java.util.List;

/**
 * Validates the transport policy in this node's configuration file against the endpoints that the node serves. The
 * policy restricts the transports (such as HTTP/3) and encodings that clients may use for each endpoint; it is invalid
 * if, for example, it leaves an endpoint unreachable.
 */
public final class HostPolicy {
    private HostPolicy() {}

    /** Evaluates the policy, and returns all findings without throwing. */
    public static PolicyEvaluator.Result evaluate(PolicyDocument document, boolean http3, Instant now) {
        List<PolicyEndpoint> endpoints = PolicyEndpoints.of(http3);
        return PolicyEvaluator.evaluate(document, Categories.defaults(), endpoints, Severity.ERROR, now);
    }

    /**
     * Validates the policy before the node starts.
     *
     * @throws ConfigException with each violation and its hint
     */
    public static PolicyEvaluator.Result requireValid(ServerConfig config, Instant now) throws ConfigException {
        PolicyEvaluator.Result result =
                evaluate(config.transportPolicy().document(), config.http3().enabled(), now);
        List<PolicyFinding> violations = result.evaluation().violations();
        if (!violations.isEmpty()) {
            throw new ConfigException(violations.stream()
                    .map(violation -> "transport-policy: " + violation)
                    .toList());
        }
        return result;
    }
}
