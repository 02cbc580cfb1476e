package io.omnirelay.transport.policy;

import io.omnirelay.transport.policy.PolicyFinding.Severity;
import java.util.List;

/**
 * The report from evaluating a transport policy against the endpoints that a node serves. It lists, for each endpoint,
 * the allowed and refused ways, together with any errors and warnings. A way is a combination of a transport and an
 * encoding, such as {@code http2+json}; a downgrade is one that is allowed but not preferred.
 *
 * @param findings the findings about the document itself; those about an endpoint are in its result
 * @param exceptions the policy's temporary exemptions from its rules, each with the days until it expires
 */
public record Evaluation(
        List<EndpointResult> endpoints, List<PolicyFinding> findings, List<ExceptionResult> exceptions) {
    /**
     * The result for one endpoint.
     *
     * @param allowed the ways that are served and allowed
     * @param downgrades the allowed ways that are not preferred
     * @param refused the ways that are served but forbidden
     */
    public record EndpointResult(
            String name,
            String category,
            List<Way> allowed,
            List<Way> downgrades,
            List<Way> refused,
            List<PolicyFinding> findings) {
        public EndpointResult {
            allowed = List.copyOf(allowed);
            downgrades = List.copyOf(downgrades);
            refused = List.copyOf(refused);
            findings = List.copyOf(findings);
        }
    }

    /**
     * The status of one temporary exception to the policy.
     *
     * @param target its endpoint or category
     * @param expires the expiry time as written
     * @param daysToExpiry whole days left, rounded down; negative if it has expired
     */
    public record ExceptionResult(String target, String approvedBy, String expires, long daysToExpiry) {}

    public Evaluation {
        endpoints = List.copyOf(endpoints);
        findings = List.copyOf(findings);
        exceptions = List.copyOf(exceptions);
    }

    /** Returns all findings, starting with those about the document. */
    public List<PolicyFinding> all() {
        return java.util.stream.Stream.concat(
                        findings.stream(), endpoints.stream().flatMap(endpoint -> endpoint.findings().stream()))
                .toList();
    }

    /** Returns the errors, any of which makes the policy invalid. */
    public List<PolicyFinding> violations() {
        return all().stream()
                .filter(finding -> finding.severity() == Severity.ERROR)
                .toList();
    }

    public long count(Severity severity) {
        return all().stream().filter(finding -> finding.severity() == severity).count();
    }

    /** Returns the number of allowed ways, summed over all endpoints. */
    public int ways() {
        return endpoints.stream()
                .mapToInt(endpoint -> endpoint.allowed().size())
                .sum();
    }

    /** Returns how many of the allowed ways are downgrades. */
    public int downgradeWays() {
        return endpoints.stream()
                .mapToInt(endpoint -> endpoint.downgrades().size())
                .sum();
    }

    /** Returns the fraction of the allowed ways that are downgrades, from 0 to 1. */
    public double downgradeRatio() {
        return ways() == 0 ? 0 : (double) downgradeWays() / ways();
    }
}
