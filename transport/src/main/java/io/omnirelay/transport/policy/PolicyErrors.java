package io.omnirelay.transport.policy;

import io.omnirelay.transport.json.Suggestions;
import io.omnirelay.transport.policy.PolicyFinding.Severity;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/** The findings about a transport policy, and the error for a call that it forbids. */
final class PolicyErrors {
    private PolicyErrors() {}

    static PolicyFinding error(String rule, String subject, String message, String hint) {
        return new PolicyFinding(Severity.ERROR, rule, subject, message, hint);
    }

    static String suggest(String name, Collection<String> knownNames) {
        return Suggestions.closest(name, knownNames)
                .map(suggestion -> "Did you mean " + suggestion + "?")
                .orElse("Use one of: " + String.join(", ", knownNames) + ".");
    }

    static String join(List<Way> ways) {
        return ways.stream().map(Way::toString).collect(Collectors.joining(", "));
    }
}
