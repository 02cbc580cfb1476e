package io.omnirelay.tools.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import com.google.protobuf.util.Durations;
import io.meshkit.jepsen.history.Event;
import io.meshkit.jepsen.history.EventType;
import io.meshkit.jepsen.history.History;
import io.meshkit.testing.TestWebhook;
import io.meshkit.v1.Scenario;
import io.meshkit.v1.ScenarioObjectives;
import io.omnirelay.cli.output.Streams;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class ChaosCommandTest {
    private static final String SHIPPED = "../../deploy/chaos/chaos-scenarios.yaml";

    @TempDir
    Path directory;

    private String file(String name, String text) throws IOException {
        Files.createDirectories(directory.resolve(name).getParent());
        return Files.writeString(directory.resolve(name), text).toString();
    }

    private record Result(int exitCode, String out, String err) {}

    private Result chaos(String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Streams streams = new Streams(
                InputStream.nullInputStream(),
                new PrintStream(out, false, StandardCharsets.UTF_8),
                new PrintStream(err, false, StandardCharsets.UTF_8),
                false,
                false,
                false,
                Map.of("OMNIRELAY_STATE_DIR", directory.toString()));
        int exitCode = ChaosCommand.execute(streams, arguments);
        return new Result(exitCode, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    @Test
    void shippedScenarios_areClean_andAffectNoQuorumUnconfirmed() {
        assertThat(chaos("list", SHIPPED).out()).contains("leader-lost");
        assertThat(chaos("run", SHIPPED, "--context", "mine").err()).contains("requires confirmation");
        assertThat(chaos("run", SHIPPED, "--only", "life").err()).contains("no scenario has the id or tag life");
    }

    @Test
    void lint_namesAllProblems() throws Exception {
        Result result = chaos("lint", file("bad.yaml", """
                scenarios:
                - {id: ../a, steps: [{fault: kil}], objectives: {checkers: [watch]}, prerequisites: {scenarios: [b]}}
                - {id: b, steps: [{experiment: {fault: loss, nodes: [leader, follower]}}, {fault: kill, duration: 1s}]}
                """));

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err().replaceAll("\\s+", " "))
                .contains(
                        "its id must",
                        "unknown nemesis 'kil'",
                        "kil needs a duration",
                        "no checker watch",
                        "b is not an earlier",
                        "percent must be 1 to 100",
                        "only a minority",
                        "all experiments");
    }

    @Test
    void objectives_countWhatSucceeded_alsoUpToTheEnd() {
        ScenarioEvaluator judge = new ScenarioEvaluator(Scenario.newBuilder()
                .setId("a")
                .setObjectives(ScenarioObjectives.newBuilder()
                        .setOkPercentMin(60)
                        .setP99Max(Durations.fromSeconds(1))
                        .setOutageMax(Durations.fromSeconds(8)))
                .build());
        List<EventType> types = List.of(EventType.INVOKE, EventType.OK, EventType.INVOKE, EventType.FAIL);

        judge.measure(
                new History(IntStream.range(0, 4)
                        .mapToObj(i -> new Event(i, i * 1_000_000_000L, "1", types.get(i), "read", "k", null))
                        .toList()),
                Duration.ofSeconds(10));

        assertThat(judge.result(directory).getReasonsList())
                .containsExactly("50.0 % succeeded, less than 60.0", "the longest outage was 9s, more than 8s");
    }

    @Test
    void objectives_holdUntilTheLastFaultHasEnded_howeverLate() {
        ScenarioEvaluator judge = new ScenarioEvaluator(Scenario.newBuilder()
                .setId("a")
                .setObjectives(ScenarioObjectives.newBuilder().setOutageMax(Durations.fromSeconds(15)))
                .build());

        judge.measure(
                new History(List.of(
                        new Event(0, 0, "1", EventType.INVOKE, "read", "k", null),
                        new Event(1, 1_000_000_000L, "1", EventType.OK, "read", "k", null),
                        new Event(2, 30_000_000_000L, "nemesis", EventType.INFO, "stop-member", null, null))),
                Duration.ofSeconds(10));

        assertThat(judge.result(directory).getReasonsList())
                .containsExactly("the longest outage was 29s, more than 15s");
    }

    @Test
    void objectives_holdForTheLeadInAndTheWholeTimeLimit() {
        String run = "{\"timeLimitSeconds\": 20, \"settings\": {\"leadInSeconds\": \"6.5\"}}";

        assertThat(ScenarioEvaluator.plannedLoadDuration(
                        JsonParser.parseString(run).getAsJsonObject()))
                .isEqualTo(Duration.ofMillis(26_500));
    }

    @Test
    void report_gates_compares_andNotifies() throws Exception {
        assertThat(chaos("report", file("0/r.yaml", "results: [{id: a, verdict: skipped}]"))
                        .exitCode())
                .isEqualTo(2);
        assertThat(chaos(
                                "report",
                                file(
                                        "1/r.yaml",
                                        "results: [{id: a, verdict: valid}, {id: b, verdict: valid, duration: 2s}]"))
                        .exitCode())
                .isZero();
        String worse = file(
                "2/r.yaml",
                "results: [{id: a, verdict: invalid, reasons: ['<i>\"'], artifacts: ['javascript:x']}, {id: b, verdict: valid, duration: 3s}]");
        try (TestWebhook webhook = new TestWebhook()) {
            String notify = file("notify.yaml", "webhooks: ['" + webhook.url() + "']");
            Result result = chaos("report", worse, "--notify", notify);

            assertThat(result.exitCode()).isOne();
            assertThat(result.err()).contains("status 503").doesNotContain("secret");
            assertThat(JsonParser.parseString(webhook.posts.take())
                            .getAsJsonObject()
                            .get("text")
                            .getAsString())
                    .contains("Scenarios INVALID: 1 of 2 valid", "a: invalid, 0 s; <i>\"");
        }
        assertThat(directory.resolve("2/report.html"))
                .content()
                .contains("was valid", "duration 1.5 times the median", "href=\"./javascript%3Ax\"")
                .doesNotContain("<i>");
        assertThat(directory.resolve("2/junit.xml")).content().contains("tests=\"2\" failures=\"1\"");
        assertThat(directory.resolve("history.jsonl")).content().hasLineCount(3);
    }
}
