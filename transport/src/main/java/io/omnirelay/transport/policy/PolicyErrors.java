package io.omnirelay.transport.policy;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ErrorDetail.Applied;
import io.omnirelay.transport.json.Suggestions;
import io.omnirelay.transport.policy.Evaluation.EndpointResult;
import io.omnirelay.transport.policy.Finding.Severity;
import io.omnirelay.transport.policy.PolicyDocument.Deviation;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The findings about a transport policy, and the error for a call that it forbids. */
final class PolicyErrors {
    private PolicyErrors() {}

    // --- Syntax and names ---

    static Finding unknownField(String parent, String name, Set<String> knownNames) {
        return error(
                "malformed",
                parent.isEmpty() ? name : parent + "." + name,
                "unknown field",
                suggest(name, new TreeSet<>(knownNames)));
    }

    static Finding notAList(String path) {
        return error("malformed", path, "the value is not a list", "Specify a list of objects.");
    }

    static Finding notAnObject(String path) {
        return error("malformed", path, "the value is not an object", "");
    }

    static Finding notAString(String path) {
        return error("malformed", path, "the value is not a string", "");
    }

    static Finding notAStringList(String path) {
        return error(
                "malformed",
                path,
                "the value is not a list of non-empty strings",
                path.endsWith(".encodings")
                        ? "Specify a list such as [\"protobuf\", \"json\"]."
                        : "Specify a list such as [\"http3\", \"grpc\"].");
    }

    static Finding tooManyEntries(String list, int count) {
        return error(
                "too-many",
                list,
                "the list has " + count + " entries, but at most " + PolicyValidator.ENTRIES_MAX + " are allowed",
                "Merge or remove some entries.");
    }

    static Finding unknownName(
            Severity severity, String kind, String subject, String name, Collection<String> knownNames) {
        return new Finding(
                severity,
                "unknown-" + kind,
                subject,
                "no such " + kind + ": " + (name.length() > 64 ? name.substring(0, 64) + "…" : name),
                suggest(name, knownNames));
    }

    // --- Categories ---

    static Finding widensDefault(Category category, List<String> disallowed) {
        return error(
                "widens-default",
                category.name(),
                "the policy can only restrict this category of endpoints, and its defaults do not allow "
                        + String.join(", ", disallowed),
                category.exceptions()
                        ? "Remove these values, and add an exception with an approver and an expiry time instead."
                        : "Remove these values.");
    }

    static Finding nothingPreferred(Category category, List<Way> preferred) {
        return error(
                "nothing-preferred",
                category.name(),
                "the policy forbids all of this category's preferred combinations of transport and encoding",
                "Allow at least one of " + join(preferred) + ".");
    }

    // --- Exceptions ---

    static Finding missingApprover(String subject) {
        return error(
                "exception-incomplete",
                subject,
                "approvedBy is missing",
                "Specify the person who approved the exception.");
    }

    static Finding missingReason(String subject) {
        return error("exception-incomplete", subject, "reason is missing", "Specify why the exception is needed.");
    }

    static Finding emptyException(String subject) {
        return error(
                "exception-incomplete",
                subject,
                "the exception lists no transports and no encodings",
                "Specify transports, encodings or both.");
    }

    static Finding invalidTarget(String subject, Deviation exception) {
        return error(
                "exception-incomplete",
                subject,
                exception.endpoint().isEmpty()
                        ? "the exception has neither an endpoint nor a category"
                        : "the exception for " + exception.endpoint() + " also has a category",
                "Specify either endpoint or category, but not both.");
    }

    static Finding exceptionForbidden(String subject, Category category) {
        return error(
                "exception-forbidden",
                subject,
                "category " + category.name() + " does not allow exceptions",
                "Remove the exception.");
    }

    static Finding invalidExpiry(String subject, Deviation exception) {
        return error(
                "exception-incomplete",
                subject,
                exception.expires().isBlank()
                        ? "expires is missing"
                        : "expires is not a valid time: " + exception.expires(),
                "Specify an RFC 3339 time, such as 2027-01-31T00:00:00Z.");
    }

    static Finding expired(String subject, Deviation exception) {
        return error(
                "exception-expired",
                subject,
                "the exception for " + exception.target() + " expired at " + exception.expires(),
                "Remove it, or have " + exception.approvedBy() + " approve a new expiry time.");
    }

    static Finding expiresTooLate(String subject) {
        return error(
                "exception-too-long",
                subject,
                "the exception expires more than " + PolicyValidator.EXCEPTION_LIFETIME_MAX.toDays() + " days from now",
                "Choose an earlier expiry time.");
    }

    static Finding expiresSoon(String subject, Deviation exception) {
        return new Finding(
                Severity.WARNING,
                "exception-expires-soon",
                subject,
                "the exception for " + exception.target() + " expires at " + exception.expires(),
                "Extend it, or calls that depend on it will be refused after that time.");
    }

    // --- Endpoints ---

    static Finding forbiddenByCategory(Endpoint endpoint, List<Way> ways) {
        return error(
                "way-forbidden",
                endpoint.name(),
                "the policy lists " + join(ways) + " for this endpoint, but its category " + endpoint.category()
                        + " does not allow that",
                "Remove these values, or add an exception with an approver and an expiry time.");
    }

    static Finding notServed(Endpoint endpoint, List<Way> ways) {
        return new Finding(
                Severity.WARNING,
                "not-served",
                endpoint.name(),
                "the policy lists " + join(ways) + ", but this node does not serve the endpoint that way",
                "These values have no effect on this node. Remove them, or enable the transport.");
    }

    static Finding nothingAllowed(EndpointResult endpoint) {
        return error(
                "nothing-allowed",
                endpoint.name(),
                "the policy forbids every transport and encoding with which this node serves the endpoint",
                "Allow one of " + join(endpoint.refused()) + ", or enable another transport.");
    }

    static Finding onlyDowngrades(EndpointResult endpoint) {
        return new Finding(
                Severity.WARNING,
                "nothing-preferred-served",
                endpoint.name(),
                "no preferred transport and encoding is available, so every call counts as a downgrade in"
                        + " the metrics; allowed calls still succeed",
                "Enable and allow HTTP/3 or gRPC for this endpoint, with the protobuf encoding.");
    }

    static Finding downgradesAllowed(EndpointResult endpoint) {
        return new Finding(
                Severity.INFO,
                "downgrade-allowed",
                endpoint.name(),
                "allowed, and counted as downgrades: " + join(endpoint.downgrades()),
                "To refuse them, restrict category " + endpoint.category() + ".");
    }

    static Finding callsRefused(EndpointResult endpoint) {
        return new Finding(
                Severity.INFO,
                "refused",
                endpoint.name(),
                "calls are refused if they use " + join(endpoint.refused()),
                "");
    }

    // --- Calls ---

    static RegistryException callForbidden(String endpoint, Way way, List<Way> allowed) {
        return new RegistryException(RegistryException.detail(
                        ErrorCode.FORBIDDEN,
                        "the transport policy does not allow " + way + " for " + endpoint,
                        (allowed.isEmpty() ? "" : "Use one of " + join(allowed) + " instead. ")
                                + "An operator can add an exception to the transport policy.")
                .setApplied(Applied.APPLIED_NO)
                .build());
    }

    private static Finding error(String rule, String subject, String message, String hint) {
        return new Finding(Severity.ERROR, rule, subject, message, hint);
    }

    private static String suggest(String name, Collection<String> knownNames) {
        return Suggestions.closest(name, knownNames)
                .map(suggestion -> "Did you mean " + suggestion + "?")
                .orElse("Use one of: " + String.join(", ", knownNames) + ".");
    }

    private static String join(List<Way> ways) {
        return ways.stream().map(Way::toString).collect(Collectors.joining(", "));
    }
}
