package io.omnirelay.transport.policy;

import io.omnirelay.transport.NegotiatedTransport.Encoding;
import io.omnirelay.transport.policy.Evaluation.EndpointResult;
import io.omnirelay.transport.policy.Evaluation.ExceptionResult;
import io.omnirelay.transport.policy.PolicyDocument.Narrowing;
import io.omnirelay.transport.policy.PolicyFinding.Severity;
import io.omnirelay.transport.policy.PolicyValidator.ValidException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates a transport policy document, which restricts the transports and encodings that clients may use, against the
 * endpoints that a node serves. Each endpoint belongs to a category, which defines the allowed and preferred ones by
 * default. The result is a report of findings and the {@link TransportPolicy} to enforce, as a pure function of the
 * arguments.
 *
 * <p>A way is a combination of a transport and an encoding, such as {@code http2+json}; sets of ways are bit masks. An
 * endpoint allows a way if its category still does after the document's restrictions (narrowings), or if an exception
 * (an approved, expiring exemption) covers it. If the document lists ways for the endpoint itself, no others are
 * allowed. A downgrade is a way that is allowed but not preferred.
 */
public final class PolicyEvaluator {
    private final Categories categories;
    private final List<PolicyEndpoint> endpoints;
    private final PolicyValidator validator;
    private final Map<String, Allowed> allowedByCategory = new TreeMap<>();
    private final List<TransportPolicy.Entry> entries = new ArrayList<>();

    private record Allowed(Set<PolicyTransport> transports, Set<Encoding> encodings) {
        int ways() {
            return Way.maskOf(transports, encodings);
        }
    }

    private PolicyEvaluator(
            Categories categories,
            List<PolicyEndpoint> endpoints,
            @Nullable Severity unknownEndpointSeverity,
            Instant now) {
        this.categories = categories;
        this.endpoints = endpoints;
        this.validator = new PolicyValidator(
                categories,
                endpoints.stream().map(PolicyEndpoint::name).collect(Collectors.toSet()),
                unknownEndpointSeverity,
                now);
    }

    /** The report, and the policy to enforce. */
    public record Result(Evaluation evaluation, TransportPolicy policy) {}

    /**
     * Evaluates a document against the endpoints that a node serves.
     *
     * @param unknownEndpointSeverity the severity of an endpoint name that is not in {@code endpoints}
     * @param now exceptions that expire at or before this time do not apply
     */
    public static Result evaluate(
            PolicyDocument document,
            Categories categories,
            List<PolicyEndpoint> endpoints,
            Severity unknownEndpointSeverity,
            Instant now) {
        return new PolicyEvaluator(categories, endpoints, unknownEndpointSeverity, now).run(document);
    }

    /**
     * Validates a document without regard to any node's endpoints, so that every node and every version with the same
     * categories gets the same result.
     */
    public static Evaluation check(PolicyDocument document, Categories categories, Instant now) {
        return new PolicyEvaluator(categories, List.of(), null, now)
                .run(document)
                .evaluation();
    }

    private Result run(PolicyDocument submittedDocument) {
        PolicyDocument document =
                validator.checkListSizes(submittedDocument) ? submittedDocument : PolicyDocument.EMPTY;
        validator.checkNarrowings(document);
        List<ValidException> validExceptions = validator.validateExceptions(document);
        categories
                .names()
                .forEach(name ->
                        categories.find(name).ifPresent(category -> applyCategoryRestrictions(category, document)));
        List<PolicyFinding> documentFindings = List.copyOf(validator.findings);
        List<EndpointResult> results = new ArrayList<>();
        for (PolicyEndpoint endpoint : endpoints) {
            results.add(evaluateEndpoint(endpoint, document, validExceptions));
        }
        List<ExceptionResult> exceptions = new ArrayList<>();
        document.exceptions()
                .forEach(declaration -> validator
                        .daysLeft(declaration)
                        .ifPresent(days -> exceptions.add(new ExceptionResult(
                                declaration.target(), declaration.approvedBy(), declaration.expires(), days))));
        return new Result(new Evaluation(results, documentFindings, exceptions), new TransportPolicy(entries));
    }

    private void applyCategoryRestrictions(Category category, PolicyDocument document) {
        Set<PolicyTransport> transports = EnumSet.copyOf(category.transports());
        Set<Encoding> encodings = EnumSet.copyOf(category.encodings());
        for (Narrowing narrowing : document.categories()) {
            if (narrowing.name().equals(category.name())) {
                retainIfListed(
                        transports,
                        newSilentValidator().parseTransports("", narrowing.transports()),
                        narrowing.transports());
                retainIfListed(
                        encodings,
                        newSilentValidator().parseEncodings("", narrowing.encodings()),
                        narrowing.encodings());
            }
        }
        allowedByCategory.put(category.name(), new Allowed(transports, encodings));
        int preferredWays = Way.maskOf(category.preferredTransports(), category.preferredEncodings());
        if ((Way.maskOf(transports, encodings) & preferredWays) == 0) {
            validator.findings.add(PolicyErrors.error(
                    "nothing-preferred",
                    category.name(),
                    "the policy forbids all of this category's preferred combinations of transport and encoding",
                    "Allow at least one of " + PolicyErrors.join(Way.fromMask(preferredWays)) + "."));
        }
    }

    /** Returns a throwaway validator for parsing names whose errors have already been reported. */
    private PolicyValidator newSilentValidator() {
        return new PolicyValidator(categories, Set.of(), null, Instant.EPOCH);
    }

    private static <T> void retainIfListed(Set<T> target, Set<T> listedValues, List<String> listedNames) {
        if (!listedNames.isEmpty()) {
            target.retainAll(listedValues);
        }
    }

    private EndpointResult evaluateEndpoint(
            PolicyEndpoint endpoint, PolicyDocument document, List<ValidException> validExceptions) {
        Category category = categories
                .find(endpoint.category())
                .orElseThrow(() -> new IllegalArgumentException(endpoint.name() + " has no category"));
        Allowed categoryAllowance = allowedByCategory.getOrDefault(category.name(), new Allowed(Set.of(), Set.of()));
        int preferredWays = Way.maskOf(category.preferredTransports(), category.preferredEncodings());
        int offeredWays = endpoint.servedWaysMask();
        int categoryWays = categoryAllowance.ways();
        int exceptionWays = 0;
        List<TransportPolicy.ExceptionGrant> permitted = new ArrayList<>();
        for (ValidException exception : validExceptions) {
            if (exception.covers(endpoint.name(), category.name())) {
                // An exception that lists no transports, or no encodings, applies to those that the category allows.
                int mask = Way.maskOf(
                        exception.deviation().transports().isEmpty()
                                ? categoryAllowance.transports()
                                : exception.transports(),
                        exception.deviation().encodings().isEmpty()
                                ? categoryAllowance.encodings()
                                : exception.encodings());
                exceptionWays |= mask;
                permitted.add(new TransportPolicy.ExceptionGrant(
                        mask, exception.expires().toEpochMilli()));
            }
        }
        List<PolicyFinding> findings = new ArrayList<>();
        for (Narrowing narrowing : document.endpoints()) {
            if (narrowing.name().equals(endpoint.name())) {
                offeredWays &= listedWays(endpoint, narrowing, categoryWays | exceptionWays, findings);
            }
        }
        int allowedWays = offeredWays & (categoryWays | exceptionWays);
        TransportPolicy.Entry entry = new TransportPolicy.Entry(
                endpoint.name(), offeredWays & categoryWays, offeredWays, preferredWays, permitted);
        entries.add(entry);
        EndpointResult result = new EndpointResult(
                endpoint.name(),
                category.name(),
                Way.fromMask(allowedWays),
                Way.fromMask(allowedWays & ~preferredWays),
                Way.fromMask(endpoint.servedWaysMask() & ~allowedWays),
                findings);
        addEndpointFindings(result, (allowedWays & preferredWays) == 0, findings);
        return new EndpointResult(
                result.name(), result.category(), result.allowed(), result.downgrades(), result.refused(), findings);
    }

    /** Returns the ways that the document lists for the endpoint, and reports those forbidden or not served. */
    private int listedWays(PolicyEndpoint endpoint, Narrowing narrowing, int permitted, List<PolicyFinding> findings) {
        Set<PolicyTransport> transports = narrowing.transports().isEmpty()
                ? EnumSet.copyOf(endpoint.transports())
                : newSilentValidator().parseTransports("", narrowing.transports());
        Set<Encoding> encodings = narrowing.encodings().isEmpty()
                ? EnumSet.copyOf(endpoint.encodings())
                : newSilentValidator().parseEncodings("", narrowing.encodings());
        int listedWays = Way.maskOf(transports, encodings);
        int forbiddenWays = listedWays & endpoint.servedWaysMask() & ~permitted;
        if (forbiddenWays != 0) {
            findings.add(PolicyErrors.error(
                    "way-forbidden",
                    endpoint.name(),
                    "the policy lists " + PolicyErrors.join(Way.fromMask(forbiddenWays))
                            + " for this endpoint, but its category " + endpoint.category() + " does not allow that",
                    "Remove these values, or add an exception with an approver and an expiry time."));
        }
        if (!narrowing.transports().isEmpty() && (listedWays & endpoint.servedWaysMask()) != listedWays) {
            findings.add(new PolicyFinding(
                    Severity.WARNING,
                    "not-served",
                    endpoint.name(),
                    "the policy lists " + PolicyErrors.join(Way.fromMask(listedWays & ~endpoint.servedWaysMask()))
                            + ", but this node does not serve the endpoint that way",
                    "These values have no effect on this node. Remove them, or enable the transport."));
        }
        return listedWays;
    }

    private static void addEndpointFindings(
            EndpointResult result, boolean nothingPreferred, List<PolicyFinding> findings) {
        if (result.allowed().isEmpty()) {
            findings.add(PolicyErrors.error(
                    "nothing-allowed",
                    result.name(),
                    "the policy forbids every transport and encoding with which this node serves the endpoint",
                    "Allow one of " + PolicyErrors.join(result.refused()) + ", or enable another transport."));
            return;
        }
        if (nothingPreferred) {
            findings.add(new PolicyFinding(
                    Severity.WARNING,
                    "nothing-preferred-served",
                    result.name(),
                    "no preferred transport and encoding is available, so every call counts as a downgrade in the"
                            + " metrics; allowed calls still succeed",
                    "Enable and allow HTTP/3 or gRPC for this endpoint, with the protobuf encoding."));
        } else if (!result.downgrades().isEmpty()) {
            findings.add(new PolicyFinding(
                    Severity.INFO,
                    "downgrade-allowed",
                    result.name(),
                    "allowed, and counted as downgrades: " + PolicyErrors.join(result.downgrades()),
                    "To refuse them, restrict category " + result.category() + "."));
        }
        if (!result.refused().isEmpty()) {
            findings.add(new PolicyFinding(
                    Severity.INFO,
                    "refused",
                    result.name(),
                    "calls are refused if they use " + PolicyErrors.join(result.refused()),
                    ""));
        }
    }
}
