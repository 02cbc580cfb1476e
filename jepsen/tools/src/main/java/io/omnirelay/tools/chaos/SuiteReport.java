package io.omnirelay.tools.chaos;

import static io.meshkit.v1.SuiteVerdict.SUITE_VERDICT_INVALID;
import static io.meshkit.v1.SuiteVerdict.SUITE_VERDICT_SKIPPED;
import static io.meshkit.v1.SuiteVerdict.SUITE_VERDICT_VALID;

import com.google.protobuf.util.Durations;
import io.meshkit.jepsen.checker.Verdict;
import io.meshkit.jepsen.report.JunitXml;
import io.meshkit.report.HtmlPage;
import io.meshkit.v1.SuiteResult;
import io.meshkit.v1.SuiteRun;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.Visible;
import io.omnirelay.cli.report.MessageLines;
import io.omnirelay.cli.report.Page;
import io.omnirelay.cli.report.Percentiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes the results of a chaos run (a suite of fault scenarios against the registry) as HTML, JSON and JUnit XML, and
 * compares them with earlier runs. A scenario is "valid" if it passed.
 */
record SuiteReport(SuiteRun run) {
    private static final int RUNS_SHOWN = 10;

    /** Returns the combined verdict of all scenarios, where a skipped one counts as unknown. */
    Verdict verdict() {
        return run.getResultsList().stream()
                .map(SuiteReport::verdict)
                .reduce(Verdict::and)
                .orElse(Verdict.UNKNOWN);
    }

    private static Verdict verdict(SuiteResult result) {
        return switch (result.getVerdict()) {
            case SUITE_VERDICT_VALID -> Verdict.VALID;
            case SUITE_VERDICT_INVALID -> Verdict.INVALID;
            default -> Verdict.UNKNOWN;
        };
    }

    String summary() {
        return verdict() + ": "
                + run.getResultsList().stream()
                        .filter(result -> result.getVerdict() == SUITE_VERDICT_VALID)
                        .count() + " of " + run.getResultsCount() + " valid";
    }

    static String formatLine(SuiteResult result) {
        return Visible.escapeLine(result.getId() + ": " + summarize(result)
                + result.getReasonsList().stream().map(reason -> "; " + reason).collect(Collectors.joining()));
    }

    private static String summarize(SuiteResult result) {
        return Names.format(result.getVerdict()) + ", " + result.getDuration().getSeconds() + " s"
                + (result.getOperations() == 0
                        ? ""
                        : ", " + result.getOkPercent() + " % ok, p99 " + Durations.toMillis(result.getP99())
                                + " ms, outage " + Durations.toMillis(result.getOutage()) + " ms");
    }

    /**
     * Writes the reports into the directory {@code out}, and returns the path of the HTML page.
     *
     * @param history the file of earlier runs, to which this run is appended
     */
    Path write(Path out, MessageLines history) throws IOException {
        List<SuiteRun> earlierRuns = new ArrayList<>();
        history.read(SuiteRun::newBuilder, suiteRun -> earlierRuns.addFirst(suiteRun.build()));
        List<SuiteRun> runs = Stream.concat(
                        Stream.of(run), earlierRuns.stream().filter(suiteRun -> !suiteRun.equals(run)))
                .limit(RUNS_SHOWN)
                .toList();
        Path page = new Page(summary())
                .text("Started " + Names.format(run.getStartedAt()) + ", seed " + run.getSeed())
                .table(
                        "This run",
                        List.of("what", "result", "against earlier runs", "why", "artifacts"),
                        run.getResultsList().stream()
                                .map(result -> List.of(
                                        result.getId(),
                                        statusCell(result),
                                        describeTrend(result, runs.subList(1, runs.size())),
                                        String.join("; ", result.getReasonsList()),
                                        new HtmlPage.Links(result.getArtifactsList()))))
                .table(
                        "The last runs",
                        Stream.concat(
                                        Stream.of("what"),
                                        runs.stream().map(suiteRun -> Names.format(suiteRun.getStartedAt())))
                                .toList(),
                        runs.stream()
                                .flatMap(suiteRun -> suiteRun.getResultsList().stream())
                                .map(SuiteResult::getId)
                                .distinct()
                                .map(id -> row(id, runs)))
                .write(out, "report", run);
        Files.writeString(out.resolve("junit.xml"), toJunitXml());
        if (!earlierRuns.contains(run)) {
            history.append(List.of(run));
        }
        return page;
    }

    private static List<Object> row(String id, List<SuiteRun> runs) {
        return Stream.concat(
                        Stream.of(id),
                        runs.stream()
                                .map(suiteRun -> find(suiteRun, id)
                                        .<Object>map(SuiteReport::statusCell)
                                        .orElse("")))
                .toList();
    }

    private static HtmlPage.StatusCell statusCell(SuiteResult result) {
        return new HtmlPage.StatusCell(summarize(result), result.getVerdict() == SUITE_VERDICT_VALID);
    }

    private static Optional<SuiteResult> find(SuiteRun suiteRun, String id) {
        return suiteRun.getResultsList().stream()
                .filter(result -> result.getId().equals(id))
                .findFirst();
    }

    /** Compares a result with those of earlier runs, which are ordered newest first. */
    private static String describeTrend(SuiteResult current, List<SuiteRun> earlierRuns) {
        List<SuiteResult> earlierResults = earlierRuns.stream()
                .flatMap(suiteRun -> find(suiteRun, current.getId()).stream())
                .toList();
        if (earlierResults.isEmpty()) {
            return "new";
        }
        if (earlierResults.getFirst().getVerdict() != current.getVerdict()) {
            return "was " + Names.format(earlierResults.getFirst().getVerdict());
        }
        boolean hasOperations = current.getOperations() > 0;
        ToLongFunction<SuiteResult> metric =
                result -> Math.max(1, Durations.toMillis(hasOperations ? result.getP99() : result.getDuration()));
        return String.format(
                Locale.ROOT,
                "%s %.1f times the median",
                hasOperations ? "p99" : "duration",
                (double) metric.applyAsLong(current)
                        / new Percentiles(earlierResults.stream().mapToLong(metric)).at(50));
    }

    private String toJunitXml() {
        JunitXml xml = new JunitXml("chaos");
        for (SuiteResult result : run.getResultsList()) {
            String reasons = String.join("; ", result.getReasonsList());
            if (result.getVerdict() == SUITE_VERDICT_SKIPPED) {
                xml.addSkipped(result.getId(), reasons);
            } else {
                xml.add(result.getId(), verdict(result), reasons, formatLine(result));
            }
        }
        return xml.toXml(
                "scenarios",
                run.getResultsList().stream()
                                .mapToLong(result -> Durations.toMillis(result.getDuration()))
                                .sum()
                        / 1e3);
    }
}
