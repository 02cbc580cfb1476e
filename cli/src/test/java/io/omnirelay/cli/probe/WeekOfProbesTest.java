package io.omnirelay.cli.probe;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.Durations;
import io.meshkit.probes.Probe;
import io.meshkit.probes.ProbeKinds;
import io.meshkit.probes.ProbeScheduler;
import io.meshkit.testing.Slow;
import io.meshkit.v1.ProbeIncident;
import io.meshkit.v1.ProbeReport;
import io.meshkit.v1.ProbeResult;
import io.meshkit.v1.ProbeSpec;
import io.omnirelay.transport.json.ProtoJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The real scheduler, files and reports, on a simulated clock, with probes that fail at known times. */
@Slow
class WeekOfProbesTest {
    private static final Instant MONDAY = Instant.parse("2026-03-02T00:00:00Z");

    /** In minutes of the week. The one without a probe is a time in which the agent is dead. */
    private record Trouble(String probe, int from, int to, String says) {}

    private static final List<Trouble> TROUBLES = List.of(
            new Trouble("reads", 200, 204, "<b>down</b>"),
            new Trouble("http3", 1_430, 1_500, "<b>down</b>"),
            new Trouble("reads", 1_450, 1_460, "<b>down</b>"),
            new Trouble("", 4_000, 4_180, "no results: the agent did not run"),
            new Trouble("propagation", 7_000, 7_030, "took 3000 ms, more than 1000 ms (latencyMax)"),
            new Trouble("http3", 9_990, 10_020, "<b>down</b>"));

    private final Random random = new Random(30);
    private long nanos;
    private int reads;

    private Probe.Outcome probe(String name) {
        long minute = TimeUnit.NANOSECONDS.toMinutes(nanos);
        boolean troubled = TROUBLES.stream()
                .anyMatch(each -> each.probe().equals(name) && minute >= each.from() && minute < each.to());
        if (troubled && name.equals("propagation")) {
            return new Probe.Outcome(true, "", Duration.ofSeconds(3));
        }
        boolean blip = name.equals("reads") && ++reads % 1_000 == 0;
        return new Probe.Outcome(!troubled && !blip, "<b>down</b>", Duration.ofMillis(1 + random.nextInt(100)));
    }

    private void runAgent(AgentFiles files, int fromMinute, int toMinute) throws IOException {
        nanos = TimeUnit.MINUTES.toNanos(fromMinute);
        List<ProbeResult> results = new ArrayList<>();
        ProbeScheduler scheduler = new ProbeScheduler(
                "agent",
                new ProbeScheduler.Environment(() -> nanos, () -> MONDAY.plusNanos(nanos), random, Runnable::run));
        scheduler.addListener(results::add);
        List<String> names = List.of("reads", "http3", "propagation", "canary");
        ProbeKinds kinds = new ProbeKinds();
        names.forEach(name -> kinds.withKind(name, params -> () -> probe(name)));
        scheduler.configure(kinds.create(names.stream()
                .map(name -> ProbeSpec.newBuilder()
                        .setKind(name)
                        .setInterval(Durations.fromMinutes(name.equals("canary") ? 60 : 1))
                        .setLatencyMax(Durations.fromSeconds(1))
                        .build())
                .toList()));
        while (nanos < TimeUnit.MINUTES.toNanos(toMinute)) {
            nanos += scheduler.tick();
        }
        files.append(results);
    }

    @Test
    void report_namesEachTrouble_andNothingElse(@TempDir Path directory) throws Exception {
        AgentFiles files = new AgentFiles(directory);
        runAgent(files, 0, 4_000);
        Files.writeString(
                directory.resolve("results/2026-03-04.jsonl"),
                "{\"probe\": \"torn by kill -9",
                StandardOpenOption.APPEND);
        runAgent(files, 4_180, 10_080);

        files.reportAndPrune(MONDAY.plus(Duration.ofDays(17)));

        ProbeReport week = report(directory, "week-2026-03-02");
        assertThat(week.getIncidentsList()).zipSatisfy(TROUBLES, (found, trouble) -> {
            assertThat(List.of(found.getProbe(), found.getMessage())).containsExactly(trouble.probe(), trouble.says());
            assertThat(found.getFrom().getSeconds() - MONDAY.getEpochSecond() - 60L * trouble.from())
                    .isBetween(-66L, 66L);
            assertThat(found.getTo().getSeconds() - MONDAY.getEpochSecond() - 60L * trouble.to())
                    .isBetween(0L, 66L);
        });
        assertThat(week.getUnreadableLines()).isOne();
        assertThat(week.getProbes(0).getAvailabilityPercent()).isEqualTo(100);
        // http3: 100 of 9,900 minutes, and latencies of 1 to 100 ms.
        assertThat(week.getProbes(1).getAvailabilityPercent()).isBetween(98.95, 99.03);
        assertThat(week.getProbes(1).getP95Ms()).isBetween(94.0, 96.0);
        assertThat(report(directory, "day-2026-03-02").getIncidentsList())
                .extracting(ProbeIncident::hasTo)
                .containsExactly(true, false);
        assertThat(report(directory, "day-2026-03-05").getIncidentsList()).isEmpty();
        assertThat(directory.resolve("reports/week-2026-03-02.html"))
                .content()
                .contains("&lt;b&gt;down")
                .doesNotContain("<b>");
        assertThat(files.results().toFile().list()).hasSize(5);
    }

    private static ProbeReport report(Path directory, String name) throws IOException {
        ProbeReport.Builder report = ProbeReport.newBuilder();
        ProtoJson.parse(Files.readAllBytes(directory.resolve("reports/" + name + ".json")), report);
        return report.build();
    }
}
