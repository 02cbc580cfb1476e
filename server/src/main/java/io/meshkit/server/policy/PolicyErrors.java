package io.meshkit.server.policy;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.server.config.ConfigException;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.ListDowngradeEventsRequest;
import io.omnirelay.transport.policy.DowngradeLog;
import io.omnirelay.transport.policy.Finding;
import java.util.List;
import java.util.stream.Collectors;

/** Creates the errors about the transport policy and its reports. */
final class PolicyErrors {
    private static final int LISTED_VIOLATIONS_MAX = 8;

    private PolicyErrors() {}

    static ConfigException invalidHostPolicy(List<Finding> violations) {
        return new ConfigException(violations.stream()
                .map(violation -> "transport-policy: " + violation)
                .toList());
    }

    static ErrorDetail invalidDocument(List<Finding> violations) {
        int count = violations.size();
        String listedViolations = violations.stream()
                .limit(LISTED_VIOLATIONS_MAX)
                .map(Finding::toString)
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

    static RegistryException invalidEventRange(ListDowngradeEventsRequest request) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "'after' must be at least 0 and 'limit' must be 0 to " + DowngradeLog.EVENTS_MAX + ", but they are "
                        + request.getAfter() + " and " + request.getLimit(),
                "Omit both to get the first 100 events.");
    }
}
