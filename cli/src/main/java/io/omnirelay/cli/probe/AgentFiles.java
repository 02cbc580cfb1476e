package io.omnirelay.cli.probe;

import io.meshkit.report.HtmlPage;
import io.meshkit.v1.ProbeReport;
import io.meshkit.v1.ProbeResult;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.report.MessageLines;
import io.omnirelay.cli.report.Page;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The data directory of the {@code omnirelay probe} agent, which runs synthetic checks (probes) periodically. It holds
 * one file of probe results per UTC day, and the daily and weekly reports generated from them.
 */
record AgentFiles(Path directory) {
    private static final HtmlPage.StatusCell ONGOING_INCIDENT = new HtmlPage.StatusCell("ongoing", false);
    private static final int RETENTION_DAYS = 15;
    private static final int DAYS_PER_WEEK = 7;

    static LocalDate day(Instant time) {
        return LocalDate.ofInstant(time, ZoneOffset.UTC);
    }

    Path results() {
        return directory.resolve("results");
    }

    private MessageLines results(LocalDate day) {
        return new MessageLines(results().resolve(day + ".jsonl"));
    }

    void append(List<ProbeResult> results) throws IOException {
        for (var dayResults : results.stream()
                .collect(Collectors.groupingBy(
                        result -> day(Instant.ofEpochSecond(result.getTime().getSeconds()))))
                .entrySet()) {
            results(dayResults.getKey()).append(dayResults.getValue());
        }
    }

    /** Writes the missing reports of finished days and weeks, and deletes results older than the retention period. */
    void reportAndPrune(Instant now) throws IOException {
        List<LocalDate> days;
        try (Stream<Path> files = Files.list(results())) {
            days = files.map(file -> file.getFileName().toString())
                    .filter(name -> name.matches("\\d{4}-\\d\\d-\\d\\d\\.jsonl"))
                    .map(name -> LocalDate.parse(name.replace(".jsonl", "")))
                    .sorted()
                    .toList();
        }
        for (LocalDate day : days) {
            for (Period period : List.of(Period.of(day, false), Period.of(day, true))) {
                if (period.isOver(now) && Files.notExists(reports().resolve(period.name() + ".html"))) {
                    writeReport(period, now);
                }
            }
            if (day.plusDays(RETENTION_DAYS).isBefore(day(now))) {
                Files.delete(results(day).file());
            }
        }
    }

    record Period(LocalDate firstDay, int days) {
        /** Returns the day itself or, if {@code week} is true, its week from Monday to Sunday. */
        static Period of(LocalDate day, boolean week) {
            return week ? new Period(day.with(DayOfWeek.MONDAY), DAYS_PER_WEEK) : new Period(day, 1);
        }

        String name() {
            return (days == 1 ? "day-" : "week-") + firstDay;
        }

        Instant from() {
            return firstDay.atStartOfDay(ZoneOffset.UTC).toInstant();
        }

        Instant to() {
            return from().plus(Duration.ofDays(days));
        }

        /** Returns true five minutes after the period's end, which leaves time for the last probes to finish. */
        boolean isOver(Instant now) {
            return to().plusSeconds(300).isBefore(now);
        }
    }

    private Path reports() {
        return directory.resolve("reports");
    }

    /**
     * Writes the report of a period, and returns the path of its HTML page. An unfinished period gets a "-so-far"
     * report. The report of a finished period is never rewritten, because its results may have been deleted.
     */
    Path writeReport(Period period, Instant now) throws IOException {
        Path finalReport = reports().resolve(period.name() + ".html");
        if (Files.exists(finalReport)) {
            return finalReport;
        }
        ReportTally tally = new ReportTally(period.from(), now.isBefore(period.to()) ? now : period.to());
        long unreadableLines = 0;
        for (int i = 0; i < period.days(); i++) {
            unreadableLines += results(period.firstDay().plusDays(i))
                    .read(ProbeResult::newBuilder, result -> tally.add(result.build()));
        }
        ProbeReport report = tally.finish(unreadableLines);
        return page(report).write(reports(), period.name() + (period.isOver(now) ? "" : "-so-far"), report);
    }

    private static Page page(ProbeReport report) {
        return new Page("Synthetic checks")
                .text(Names.format(report.getFrom()) + " to " + Names.format(report.getTo())
                        + (report.getUnreadableLines() == 0
                                ? ""
                                : "; unreadable results: " + report.getUnreadableLines()))
                .table(
                        "Incidents",
                        List.of("from", "to", "probe", "what"),
                        report.getIncidentsList().stream()
                                .map(item -> List.of(
                                        item.getFrom(),
                                        item.hasTo() ? item.getTo() : ONGOING_INCIDENT,
                                        item.getProbe(),
                                        item.getMessage())))
                .table(
                        "Probes",
                        List.of("probe", "availability", "runs", "failed", "p50 ms", "p95 ms", "p99 ms"),
                        report.getProbesList().stream()
                                .map(item -> List.of(
                                        item.getProbe(),
                                        new HtmlPage.StatusCell(
                                                item.getAvailabilityPercent() + " %", item.getFailedRuns() == 0),
                                        item.getRuns(),
                                        item.getFailedRuns(),
                                        item.getP50Ms(),
                                        item.getP95Ms(),
                                        item.getP99Ms())));
    }
}
