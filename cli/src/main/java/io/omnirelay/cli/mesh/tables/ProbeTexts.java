package io.omnirelay.cli.mesh.tables;

import com.google.protobuf.util.Durations;
import io.meshkit.api.ErrorCode;
import io.meshkit.v1.ProbeResult;
import io.meshkit.v1.ProbeResults;
import io.meshkit.v1.ProbeState;
import io.omnirelay.cli.common.GlobalOptions;
import io.omnirelay.cli.output.Json;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.TextTable;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;

/** Prints the results of health probes as a table, JSON or YAML, and derives the exit code from them. */
public final class ProbeTexts {
    private static final TextTable<ProbeResult> RESULTS = TextTable.<ProbeResult>builder()
            .name("PROBE", ProbeResult::getProbe)
            .important("SOURCE", ProbeResult::getSource)
            .state("STATE", ProbeTexts::state)
            .text(
                    "UTC",
                    result -> result.hasTime()
                            ? DateTimeFormatter.ISO_LOCAL_TIME.format(
                                    Instant.ofEpochSecond(result.getTime().getSeconds())
                                            .atZone(ZoneOffset.UTC))
                            : "")
            .number("MS", result -> Durations.toMillis(result.getLatency()))
            .prose("MESSAGE", ProbeResult::getMessage)
            .build();

    private ProbeTexts() {}

    public static void print(List<ProbeResult> results, GlobalOptions global, Streams streams) {
        ProbeResults response = ProbeResults.newBuilder().addAllResults(results).build();
        switch (global.format()) {
            case JSON -> streams.out().println(Json.indented(response));
            case YAML -> streams.out().print(Json.yamlWithDefaults(response));
            case TABLE -> RESULTS.print(results, streams.withRows(global.rows()));
        }
    }

    public static int exitCode(List<ProbeResult> results) {
        return results.stream().allMatch(ProbeResult::getOk) ? 0 : ErrorCode.PRECONDITION_FAILED.exitCode();
    }

    /**
     * Returns the state to display. A probe is "failing" once enough runs in a row have failed, and "recovering" if its
     * last run then passed. "Failed" means that the last run failed, but the probe does not count as failing yet.
     */
    public static String state(ProbeResult result) {
        if (result.getState() == ProbeState.PROBE_STATE_FAILING) {
            return result.getOk() ? "recovering" : "failing";
        }
        if (!result.hasTime()) {
            return "pending";
        }
        return result.getOk() ? "healthy" : "failed";
    }
}
