package io.omnirelay.transport.policy;

import io.omnirelay.transport.internal.formats.JsonWriter;
import io.omnirelay.transport.internal.formats.Mapping;
import io.omnirelay.transport.policy.Evaluation.EndpointResult;
import io.omnirelay.transport.policy.Evaluation.ExceptionResult;
import io.omnirelay.transport.policy.PolicyFinding.Severity;
import java.util.List;
import java.util.Locale;

/**
 * Formats the {@link Evaluation} of a transport policy, which determines the transports and encodings that clients may
 * use for each endpoint, as readable text or as JSON. The output does not depend on the locale or the current time.
 *
 * <p>A "way" is a combination of a transport and an encoding, and a "downgrade" is a way that is allowed but not
 * preferred. An "exception" is an approved, temporary permission for additional ways.
 */
public final class EvaluationText {
    private EvaluationText() {}

    /** Returns a text report with one block per endpoint, followed by the exceptions and a summary. */
    public static String text(Evaluation evaluation) {
        StringBuilder out = new StringBuilder();
        evaluation.findings().forEach(finding -> appendFinding(out, "", finding));
        for (EndpointResult endpoint : evaluation.endpoints()) {
            out.append(endpoint.name()).append(" (").append(endpoint.category()).append(")\n");
            appendWays(out, "  allowed", endpoint.allowed());
            endpoint.findings().forEach(finding -> appendFinding(out, "  ", finding));
        }
        for (ExceptionResult exception : evaluation.exceptions()) {
            out.append("exception for ")
                    .append(exception.target())
                    .append(", approved by ")
                    .append(exception.approvedBy())
                    .append(", until ")
                    .append(exception.expires())
                    .append(": ")
                    .append(exception.daysToExpiry() < 0 ? "expired" : exception.daysToExpiry() + " days left")
                    .append('\n');
        }
        return out.append(String.format(
                        Locale.ROOT,
                        "%s: %d endpoints, %d violations, %d warnings, %d exceptions, downgrade ratio %.2f (%d of %d"
                                + " ways)%n",
                        evaluation.violations().isEmpty() ? "valid" : "INVALID",
                        evaluation.endpoints().size(),
                        evaluation.violations().size(),
                        evaluation.count(Severity.WARNING),
                        evaluation.exceptions().size(),
                        evaluation.downgradeRatio(),
                        evaluation.downgradeWays(),
                        evaluation.ways()))
                .toString();
    }

    private static void appendWays(StringBuilder out, String name, List<Way> ways) {
        out.append(name).append(':');
        ways.forEach(way -> out.append(' ').append(way));
        out.append('\n');
    }

    private static void appendFinding(StringBuilder out, String indent, PolicyFinding finding) {
        out.append(indent).append(finding.severity().label()).append(' ').append(finding.rule());
        // A top-level finding names its subject. An indented one is listed under its endpoint already.
        if (indent.isEmpty()) {
            out.append(' ').append(finding.subject());
        }
        out.append(": ").append(finding.message()).append('\n');
        if (!finding.hint().isEmpty()) {
            out.append(indent).append("  hint: ").append(finding.hint()).append('\n');
        }
    }

    /** Returns a JSON object with the members {@code valid, summary, findings, endpoints, exceptions}. */
    public static String json(Evaluation evaluation) {
        Mapping summary = Mapping.of("endpoints", evaluation.endpoints().size())
                .with("violations", evaluation.violations().size())
                .with("warnings", evaluation.count(Severity.WARNING))
                .with("exceptions", evaluation.exceptions().size())
                .with("ways", evaluation.ways())
                .with("downgradeWays", evaluation.downgradeWays())
                .with("downgradeRatio", Math.round(evaluation.downgradeRatio() * 1e4) / 1e4);
        Mapping json = Mapping.of("valid", evaluation.violations().isEmpty())
                .with("summary", summary)
                .with("findings", evaluation.findings().stream().map(EvaluationText::json))
                .with("endpoints", evaluation.endpoints().stream().map(EvaluationText::json))
                .with("exceptions", evaluation.exceptions().stream().map(EvaluationText::json));
        return JsonWriter.indentedObjects(json) + "\n";
    }

    private static Mapping json(EndpointResult endpoint) {
        return Mapping.of("name", endpoint.name())
                .with("category", endpoint.category())
                .with("allowed", endpoint.allowed())
                .with("downgrades", endpoint.downgrades())
                .with("refused", endpoint.refused())
                .with("findings", endpoint.findings().stream().map(EvaluationText::json));
    }

    private static Mapping json(ExceptionResult exception) {
        return Mapping.of("target", exception.target())
                .with("approvedBy", exception.approvedBy())
                .with("expires", exception.expires())
                .with("daysToExpiry", exception.daysToExpiry());
    }

    private static Mapping json(PolicyFinding finding) {
        return Mapping.of("severity", finding.severity().label())
                .with("rule", finding.rule())
                .with("subject", finding.subject())
                .with("message", finding.message())
                .with("hint", finding.hint());
    }
}
