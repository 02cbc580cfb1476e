package io.omnirelay.tools.chaos;

import static io.meshkit.v1.SuiteVerdict.SUITE_VERDICT_INVALID;
import static io.meshkit.v1.SuiteVerdict.SUITE_VERDICT_SKIPPED;
import static io.meshkit.v1.SuiteVerdict.SUITE_VERDICT_UNKNOWN;
import static io.meshkit.v1.SuiteVerdict.SUITE_VERDICT_VALID;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.protobuf.util.Durations;
import io.meshkit.jepsen.history.Event;
import io.meshkit.jepsen.history.EventType;
import io.meshkit.jepsen.history.History;
import io.meshkit.jepsen.history.Operation;
import io.meshkit.jepsen.report.Report;
import io.meshkit.jepsen.report.TestInfo;
import io.meshkit.v1.Scenario;
import io.meshkit.v1.ScenarioObjectives;
import io.meshkit.v1.SuiteResult;
import io.meshkit.v1.SuiteVerdict;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.report.Percentiles;
import io.omnirelay.transport.internal.formats.JsonTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Determines the result of one chaos scenario, a scripted sequence of faults under client load. It combines the
 * verdicts of the Jepsen-style consistency checkers with the scenario's objectives for success rate, latency and
 * outage. The worst finding becomes the verdict. Not thread-safe.
 */
final class ScenarioEvaluator {
    private final SuiteResult.Builder result = SuiteResult.newBuilder().setVerdict(SUITE_VERDICT_VALID);
    private final long startNanos = System.nanoTime();
    private final Scenario scenario;

    ScenarioEvaluator(Scenario scenario) {
        this.scenario = scenario;
    }

    /** Records a finding. Verdicts are numbered from best to worst: VALID, SKIPPED, UNKNOWN, INVALID. */
    void addFinding(SuiteVerdict verdict, String reason) {
        if (verdict != SUITE_VERDICT_VALID) {
            result.addReasons(reason).setVerdictValue(Math.max(result.getVerdictValue(), verdict.getNumber()));
        }
    }

    /** Reads the results of a run, which are in jepsen's format. */
    void read(Path directory) throws IOException {
        JsonObject run = JsonTrees.parse(Files.readString(directory.resolve(Report.TEST)))
                .getAsJsonObject();
        List<String> missingCheckers = new ArrayList<>(scenario.getObjectives().getCheckersList());
        for (JsonElement item : run.getAsJsonArray("judgements")) {
            missingCheckers.removeIf(text(item, "checker")::equals);
            addFinding(
                    SuiteVerdict.valueOf(Names.parse(SuiteVerdict.getDescriptor(), text(item, "verdict"))),
                    text(item, "checker") + ": " + text(item, "reason"));
        }
        missingCheckers.forEach(checker -> addFinding(SUITE_VERDICT_UNKNOWN, checker + " gave no verdict"));
        run.getAsJsonArray("skipped")
                .forEach(item -> addFinding(SUITE_VERDICT_SKIPPED, text(item, "what") + ": " + text(item, "why")));
        // Each fault's "hasShown" says whether there is evidence that it took effect.
        List<JsonElement> faults = run.getAsJsonArray("faults").asList();
        faults.stream()
                .filter(item -> text(item, "hasShown").equals("false"))
                .forEach(item -> addFinding(SUITE_VERDICT_UNKNOWN, text(item, "name") + " had no observable effect"));
        if (faults.size() < scenario.getStepsCount() && result.getReasonsCount() == 0) {
            addFinding(SUITE_VERDICT_UNKNOWN, "only " + faults.size() + " of its steps ran");
        }
        measure(History.read(directory.resolve(Report.HISTORY)), plannedLoadDuration(run));
    }

    /**
     * Returns the planned length of the load phase: the run's time limit, plus the lead-in for which operations ran
     * before that limit began.
     */
    static Duration plannedLoadDuration(JsonObject run) {
        JsonElement leadIn = run.getAsJsonObject("settings").get(TestInfo.LEAD_IN_SECONDS);
        return Duration.ofSeconds(run.get("timeLimitSeconds").getAsLong())
                .plusMillis(leadIn == null ? 0 : Math.round(leadIn.getAsDouble() * 1_000));
    }

    private static String text(JsonElement object, String member) {
        return object.getAsJsonObject().get(member).getAsString();
    }

    /**
     * Checks the objectives against the operations of the load phase, which excludes the final reads.
     *
     * @param loadDuration the planned length of that phase; it is extended to the end of the last fault
     */
    void measure(History history, Duration loadDuration) {
        List<Event> events = history.events();
        List<Operation> operations = history.operations();
        if (operations.isEmpty()) {
            addFinding(SUITE_VERDICT_UNKNOWN, "there were no operations");
            return;
        }
        // callPosition() and returnPosition() are the indexes of an operation's start and end events. The "nemesis" is
        // the process that injects faults.
        long beginNanos = events.get(operations.getFirst().callPosition()).timeNanos();
        long endNanos = events.stream()
                .filter(event -> event.process().equals("nemesis"))
                .mapToLong(Event::timeNanos)
                .reduce(beginNanos + loadDuration.toNanos(), Math::max);
        List<Operation> loadOperations = operations.stream()
                .filter(item -> events.get(item.callPosition()).timeNanos() <= endNanos)
                .toList();
        List<Operation> successfulOperations = loadOperations.stream()
                .filter(item -> item.outcome() == EventType.OK)
                .toList();
        long[] successTimes = LongStream.concat(
                        LongStream.of(beginNanos, endNanos),
                        successfulOperations.stream()
                                .mapToLong(item -> Math.min(
                                        endNanos,
                                        events.get(item.returnPosition()).timeNanos())))
                .sorted()
                .toArray();
        long p99Nanos = new Percentiles(successfulOperations.stream()
                        .mapToLong(item -> events.get(item.returnPosition()).timeNanos()
                                - events.get(item.callPosition()).timeNanos()))
                .at(99);
        // The outage is the longest gap between two successful operations.
        long outageNanos = IntStream.range(1, successTimes.length)
                .mapToLong(i -> successTimes[i] - successTimes[i - 1])
                .max()
                .orElseThrow();
        result.setOperations(loadOperations.size())
                .setOkPercent(Math.floorDiv(1_000L * successfulOperations.size(), loadOperations.size()) / 10.0)
                .setP99(toProtoDuration(p99Nanos))
                .setOutage(toProtoDuration(outageNanos));
        ScenarioObjectives objectives = scenario.getObjectives();
        if (100.0 * successfulOperations.size() / loadOperations.size() < objectives.getOkPercentMin()) {
            addFinding(
                    SUITE_VERDICT_INVALID,
                    result.getOkPercent() + " % succeeded, less than " + objectives.getOkPercentMin());
        }
        if (objectives.hasP99Max()) {
            requireAtMost("p99", result.getP99(), objectives.getP99Max());
        }
        if (objectives.hasOutageMax()) {
            requireAtMost("the longest outage", result.getOutage(), objectives.getOutageMax());
        }
    }

    void requireAtMost(String metricName, com.google.protobuf.Duration measured, com.google.protobuf.Duration max) {
        if (Durations.compare(measured, max) > 0) {
            addFinding(
                    SUITE_VERDICT_INVALID,
                    metricName + " was " + Durations.toString(measured) + ", more than " + Durations.toString(max));
        }
    }

    private static com.google.protobuf.Duration toProtoDuration(long nanos) {
        return Durations.fromMillis(TimeUnit.NANOSECONDS.toMillis(nanos));
    }

    /** Returns the final result, with links to the artifacts that exist in the suite's output directory. */
    SuiteResult result(Path out) {
        String id = scenario.getId();
        Stream.of(id + "/" + Report.HTML, id + "/" + Report.HISTORY, id + "/logs", id + ".txt")
                .filter(path -> Files.exists(out.resolve(path)))
                .forEach(result::addArtifacts);
        return result.setId(id)
                .setDuration(toProtoDuration(System.nanoTime() - startNanos))
                .build();
    }
}
