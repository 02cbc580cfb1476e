package io.omnirelay.cli.doctor;

import io.omnirelay.cli.doctor.Finding.Result;
import io.omnirelay.cli.output.Prose;
import io.omnirelay.cli.output.Visible;
import io.omnirelay.transport.internal.formats.Inline;
import io.omnirelay.transport.internal.formats.Mapping;
import java.io.PrintStream;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Prints the findings of {@code omnirelay doctor} as text or JSON. The text lists warnings first, then the checks that
 * could not run, then those that passed.
 */
public final class DoctorReport {
    private static final String INDENT = "    ";

    private DoctorReport() {}

    public static void print(List<Finding> findings, PrintStream out) {
        String separator = "";
        for (Result result : Result.values()) {
            List<Finding> group =
                    findings.stream().filter(each -> each.result() == result).toList();
            if (!group.isEmpty()) {
                out.println(separator + heading(result) + " (" + group.size() + ")");
                mergeSubjects(group).forEach(finding -> print(finding, out));
                separator = "\n";
            }
        }
    }

    private static String heading(Result result) {
        return switch (result) {
            case WARNING -> "NEEDS ATTENTION";
            case UNKNOWN -> "NOT CHECKED";
            case WELL -> "OK";
        };
    }

    /** Merges the findings that are the same for several subjects. */
    private static Collection<Finding> mergeSubjects(List<Finding> findings) {
        Map<Finding, Finding> mergedFindings = new LinkedHashMap<>();
        for (Finding finding : findings) {
            mergedFindings.merge(
                    finding.withSubject(""),
                    finding,
                    (mergedFinding, next) ->
                            mergedFinding.withSubject(mergedFinding.subject() + ", " + next.subject()));
        }
        return mergedFindings.values();
    }

    private static void print(Finding finding, PrintStream out) {
        Prose.wrap(finding.subject() + ", " + finding.check() + ": " + finding.observation(), "  ", out);
        if (finding.isWarning()) {
            Prose.wrap(finding.check().rationale(), INDENT, out);
            if (!finding.help().isEmpty()) {
                Prose.wrap("Help: " + finding.help() + (finding.command().isEmpty() ? "" : ":"), INDENT, out);
            }
            if (!finding.command().isEmpty()) {
                // On a line of its own, however long, so that it can be copied.
                out.println(INDENT + "  " + Visible.escapeLine(finding.command()));
            }
        }
    }

    /** Returns the findings as a JSON array that is printed with one element per line. */
    public static Object toJson(List<Finding> findings) {
        return Inline.onePerLine(findings, DoctorReport::toJsonObject);
    }

    private static Mapping toJsonObject(Finding finding) {
        return Mapping.of("check", finding.check())
                .with("subject", finding.subject())
                .with("result", finding.result())
                .with("found", finding.observation())
                .with("why", finding.check().rationale())
                .with("help", finding.help())
                .with("command", finding.command());
    }
}
