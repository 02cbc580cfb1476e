package io.meshkit.server.policy;

import com.google.protobuf.Struct;
import io.meshkit.domain.config.ConfigKind;
import io.meshkit.domain.validation.DocumentRules;
import io.meshkit.v1.ErrorDetail;
import io.omnirelay.transport.policy.Categories;
import io.omnirelay.transport.policy.Finding;
import io.omnirelay.transport.policy.PolicyEvaluator;
import io.omnirelay.transport.policy.PolicyReader;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Validates writes to the config document that holds the registry's transport policy, which restricts the transports
 * and encodings that clients may use. It runs in the state machine, so it uses only the log entry's timestamp and no
 * node's configuration, and all replicas decide the same.
 */
public final class PolicyRule implements DocumentRules {
    /** The name of the config document. */
    public static final String DOCUMENT = ConfigKind.TRANSPORT_POLICY;

    @Override
    public Optional<ErrorDetail> check(String name, Struct document, long timeMs) {
        if (!name.equals(DOCUMENT)) {
            return Optional.empty();
        }
        PolicyReader.Read parseResult = PolicyReader.read(document);
        List<Finding> violations = new ArrayList<>(parseResult.findings());
        violations.addAll(
                PolicyEvaluator.check(parseResult.document(), Categories.defaults(), Instant.ofEpochMilli(timeMs))
                        .violations());
        if (violations.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(PolicyErrors.invalidDocument(violations));
    }
}
