package io.meshkit.server.api.policy;

import io.meshkit.server.runtime.config.ConfigException;
import io.meshkit.server.runtime.config.ConfigLoader;
import io.meshkit.server.runtime.config.ConfigSources;
import io.meshkit.server.runtime.config.LimitsSettings;
import io.meshkit.server.runtime.config.PolicySettings;
import io.meshkit.server.runtime.config.ResolvedSettings;
import io.omnirelay.transport.policy.Evaluation;
import io.omnirelay.transport.policy.EvaluationText;
import io.omnirelay.transport.policy.PolicyFinding;
import io.omnirelay.transport.policy.PolicyFinding.Severity;
import java.io.PrintStream;
import java.time.Instant;
import java.util.List;

/**
 * Implements the server's {@code --validate-policy} flag. It checks the transport policy (the allowed transports and
 * encodings) of a configuration, or of the defaults, and prints the findings without starting a node.
 */
public final class PolicyValidation {
    private PolicyValidation() {}

    /**
     * Prints every finding.
     *
     * @return the exit status: 0 if a node would start with this policy, otherwise 1
     */
    public static int run(ConfigSources sources, boolean json, Instant now, PrintStream out) {
        Evaluation evaluation;
        try {
            // Required settings may be missing, because only the policy is checked.
            ResolvedSettings values = ConfigLoader.loadPartly(sources);
            evaluation = HostPolicy.evaluate(
                            PolicySettings.readPolicy(values).document(), values.get(LimitsSettings.HTTP3_ENABLED), now)
                    .evaluation();
        } catch (ConfigException e) {
            // Report each configuration problem as an error finding, with no endpoint results and no policy exceptions.
            evaluation = new Evaluation(
                    List.of(),
                    e.problems().stream()
                            .map(problem ->
                                    new PolicyFinding(Severity.ERROR, "configuration", "configuration", problem, ""))
                            .toList(),
                    List.of());
        }
        out.print(json ? EvaluationText.json(evaluation) : EvaluationText.text(evaluation));
        return evaluation.violations().isEmpty() ? 0 : 1;
    }
}
