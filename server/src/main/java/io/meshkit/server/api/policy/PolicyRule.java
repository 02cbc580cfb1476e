package io.meshkit.server.api.policy;

import com.google.protobuf.Struct;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.config.ConfigKind;
import io.meshkit.domain.validation.DocumentRules;
import io.meshkit.v1.ErrorDetail;
import io.omnirelay.transport.policy.Categories;
import io.omnirelay.transport.policy.PolicyEvaluator;
import io.omnirelay.transport.policy.PolicyFinding;
import io.omnirelay.transport.policy.PolicyReader;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Validates writes to the config document that holds the registry's transport policy, which restricts the transports
 * and encodings that clients may use. It runs in the state machine, so it uses only the log entry's timestamp and no
 * node's configuration, and all replicas decide the same.
 */
public final class PolicyRule implements DocumentRules {
    /** The name of the config document. */
    public static final String DOCUMENT = ConfigKind.TRANSPORT_POLICY;

    private static final int LISTED_VIOLATIONS_MAX = 8;

    @Override
    public Optional<ErrorDetail> check(String name, Struct document, long timeMs) {
        if (!name.equals(DOCUMENT)) {
            return Optional.empty();
        }
        PolicyReader.Read parseResult = PolicyReader.read(document);
        List<PolicyFinding> violations = new ArrayList<>(parseResult.findings());
        violations.addAll(
                PolicyEvaluator.check(parseResult.document(), Categories.defaults(), Instant.ofEpochMilli(timeMs))
                        .violations());
        if (violations.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(invalidDocument(violations));
    }

    private static ErrorDetail invalidDocument(List<PolicyFinding> violations) {
        int count = violations.size();
        String listedViolations = violations.stream()
                .limit(LISTED_VIOLATIONS_MAX)
                .map(PolicyFinding::toString)
                .collect(Collectors.joining(" | "));
        return RegistryException.detail(
                        ErrorCode.INVALID_REQUEST,
                        "the change was refused, because the resulting transport policy has " + count
                                + (count == 1 ? " violation: " : " violations: ")
                                + listedViolations + (count > LISTED_VIOLATIONS_MAX ? " | and more" : ""),
                        "Correct each violation and retry. The rule names in parentheses are explained in"
                                + " docs/reference/transport.md#rules")
                .setField("patch")
                .build();
    }
}
