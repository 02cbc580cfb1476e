package io.meshkit.jepsen.run;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import io.meshkit.jepsen.report.Report;
import io.meshkit.process.Conditions;
import io.meshkit.report.ResultTable;
import io.omnirelay.transport.internal.formats.JsonTrees;
import io.omnirelay.transport.internal.formats.JsonWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The result table of {@code jepsen matrix}, with a verdict for each pair of a workload and a fault (nemesis). It reads
 * each run's {@code test.json}, in which every checker has one "judgement" with a verdict, and writes the table as
 * Markdown and JSON. Not thread-safe.
 */
final class Matrix {

    private final List<String> workloads;
    private final List<String> nemeses;
    private final String caption;

    /** How workloads are combined in runs. */
    enum RunMode {
        /** Each workload runs alone. */
        APART(
                "each pair in a run of its own",
                "each workload alone, up to %d faults in turn in one run; a cell counts the operations of its run"),
        /** All workloads run at the same time. */
        TOGETHER(
                "one run per fault, in which all workloads share the rate at the same time; a cell is the verdict"
                        + " of its"
                        + " own workload's checkers and of what concerns the whole run",
                "all workloads at the same time, up to %d faults in turn in one run; a cell counts the operations of"
                        + " its workload in that run");

        private final String singleFaultCaption;
        private final String sharedRunCaption;

        RunMode(String singleFaultCaption, String sharedRunCaption) {
            this.singleFaultCaption = singleFaultCaption;
            this.sharedRunCaption = sharedRunCaption;
        }
    }

    private final List<Cell> cells = new ArrayList<>();

    /**
     * The result of one workload with one fault.
     *
     * @param verdict valid, invalid, unknown or skipped
     * @param ok the number of successful operations
     * @param total the total number of operations
     * @param reason why the verdict is not valid, or empty
     */
    record Cell(String workload, String nemesis, String verdict, long ok, long total, String reason) {
        String text() {
            return verdict
                    + (total > 0 ? " (" + ok + " of " + total + " ok)" : "")
                    + (reason.isEmpty() ? "" : ": " + reason);
        }
    }

    Matrix(
            List<String> workloads,
            List<String> nemeses,
            RunMode mode,
            int faultsPerRun,
            int timeLimitSeconds,
            double rate,
            long seed,
            Conditions conditions) {
        this.workloads = List.copyOf(workloads);
        this.nemeses = List.copyOf(nemeses);
        this.caption = String.format(
                Locale.ROOT,
                "%s; %d s of load per %s, %.0f operations/s offered in all, seed %d%s",
                capitalize(
                        faultsPerRun == 1
                                ? mode.singleFaultCaption
                                : String.format(Locale.ROOT, mode.sharedRunCaption, faultsPerRun)),
                timeLimitSeconds,
                faultsPerRun == 1 ? "run" : "fault",
                rate,
                seed,
                conditions.isNone() ? "" : "; " + conditions.describe());
    }

    private static String capitalize(String text) {
        return text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
    }

    void add(Cell cell) {
        cells.add(cell);
    }

    /** Reads a pair's result from a run's directory. The verdict is unknown if the run left no result. */
    static Cell read(String workload, String nemesis, Path directory) throws IOException {
        Path skipped = directory.resolve(Report.SKIPPED);
        if (Files.exists(skipped)) {
            return new Cell(
                    workload,
                    nemesis,
                    "skipped",
                    0,
                    0,
                    Files.readString(skipped).strip());
        }
        Path testFile = directory.resolve(Report.TEST);
        if (!Files.exists(testFile)) {
            return new Cell(workload, nemesis, "unknown", 0, 0, "the run could not be completed");
        }
        try {
            JsonObject json = JsonTrees.parse(Files.readString(testFile)).getAsJsonObject();
            List<JsonObject> skips = entriesForFault(json, "skipped", "what", nemesis);
            if (!skips.isEmpty()) {
                return new Cell(
                        workload,
                        nemesis,
                        "skipped",
                        0,
                        0,
                        skips.getFirst().get("why").getAsString());
            }
            List<JsonObject> faults = entriesForFault(json, "faults", "name", nemesis);
            // "hasShown" means that there is evidence that the injection had an effect.
            boolean tookEffect = !faults.isEmpty()
                    && faults.stream().allMatch(each -> each.get("hasShown").getAsBoolean());
            JsonObject operations = operations(json, workload);
            long total = 0;
            for (String type : operations.keySet()) {
                total += operations.get(type).getAsLong();
            }
            return new Cell(
                    workload,
                    nemesis,
                    verdict(json, workload, tookEffect),
                    operations.get("ok").getAsLong(),
                    total,
                    reason(json, workload, tookEffect ? List.of() : List.of(nemesis + " had no observable effect")));
        } catch (JsonParseException | IllegalStateException e) {
            // The file is incomplete or malformed.
            return new Cell(workload, nemesis, "unknown", 0, 0, testFile + " is incomplete or malformed");
        }
    }

    /** Returns the elements of a JSON list that concern this fault, since the run may have had others. */
    private static List<JsonObject> entriesForFault(
            JsonObject json, String arrayName, String fieldName, String nemesis) {
        return !json.has(arrayName)
                ? List.of()
                : json.getAsJsonArray(arrayName).asList().stream()
                        .map(JsonElement::getAsJsonObject)
                        .filter(each -> each.get(fieldName).getAsString().equals(nemesis))
                        .toList();
    }

    /** Returns the workload's own operation counts, or the run's if there are none by workload. */
    private static JsonObject operations(JsonObject json, String workload) {
        JsonObject byWorkload = json.getAsJsonObject("operationsByWorkload");
        return byWorkload != null && byWorkload.has(workload)
                ? byWorkload.getAsJsonObject(workload)
                : json.getAsJsonObject("operations");
    }

    /** Returns true if the checker's result is about that workload or about the whole run. */
    private static boolean concerns(JsonObject judgement, String workload) {
        String checkerWorkload =
                judgement.has("workload") ? judgement.get("workload").getAsString() : "";
        return checkerWorkload.isEmpty() || checkerWorkload.equals(workload);
    }

    /** Returns the run's verdict, ignoring the checkers of other workloads. */
    private static String verdict(JsonObject json, String workload, boolean tookEffect) {
        boolean hasSeveralWorkloads = json.getAsJsonArray("judgements").asList().stream()
                .anyMatch(each -> each.getAsJsonObject().has("workload")
                        && !each.getAsJsonObject().get("workload").getAsString().isEmpty());
        if (!hasSeveralWorkloads) {
            return json.get("verdict").getAsString();
        }
        List<String> verdicts = new ArrayList<>();
        boolean workloadWasChecked = false;
        for (JsonElement each : json.getAsJsonArray("judgements")) {
            JsonObject judgement = each.getAsJsonObject();
            if (concerns(judgement, workload)) {
                verdicts.add(judgement.get("verdict").getAsString());
                workloadWasChecked |= judgement.get("workload").getAsString().equals(workload);
            }
        }
        if (verdicts.contains("invalid")) {
            return "invalid";
        }
        return workloadWasChecked && tookEffect && !verdicts.contains("unknown") ? "valid" : "unknown";
    }

    private static String reason(JsonObject json, String workload, List<String> faultReasons) {
        List<String> reasons = new ArrayList<>();
        for (JsonElement each : json.getAsJsonArray("judgements")) {
            JsonObject judgement = each.getAsJsonObject();
            if (concerns(judgement, workload)
                    && !judgement.get("verdict").getAsString().equals("valid")) {
                reasons.add(judgement.get("checker").getAsString() + ": "
                        + judgement.get("reason").getAsString());
            }
        }
        reasons.addAll(faultReasons);
        return String.join("; ", reasons);
    }

    /** Writes {@code matrix.md} and {@code matrix.json}. */
    void write(Path directory) throws IOException {
        Files.writeString(directory.resolve("matrix.md"), toMarkdown());
        JsonArray json = new JsonArray();
        for (Cell cell : cells) {
            JsonObject cellJson = new JsonObject();
            cellJson.addProperty("workload", cell.workload());
            cellJson.addProperty("nemesis", cell.nemesis());
            cellJson.addProperty("verdict", cell.verdict());
            cellJson.addProperty("ok", cell.ok());
            cellJson.addProperty("operations", cell.total());
            cellJson.addProperty("reason", cell.reason());
            json.add(cellJson);
        }
        Files.writeString(directory.resolve("matrix.json"), JsonWriter.indented(json) + "\n");
    }

    /** Formats a row per fault and a column per workload, followed by the reasons for pairs that are not valid. */
    String toMarkdown() {
        ResultTable<String> verdicts = new ResultTable<String>().text("fault", nemesis -> "`" + nemesis + "`");
        for (String workload : workloads) {
            verdicts.text(
                    workload,
                    nemesis -> cells.stream()
                            .filter(cell -> cell.workload().equals(workload)
                                    && cell.nemesis().equals(nemesis))
                            .map(cell -> cell.total() > 0
                                    ? cell.verdict() + ", " + cell.ok() + "/" + cell.total()
                                    : cell.verdict())
                            .findFirst()
                            .orElse("not run"));
        }
        StringBuilder table = new StringBuilder(caption + ".\n\n" + verdicts.toMarkdown(nemeses));
        List<Cell> cellsWithReason =
                cells.stream().filter(cell -> !cell.reason().isEmpty()).toList();
        if (!cellsWithReason.isEmpty()) {
            table.append('\n');
            cellsWithReason.forEach(cell -> table.append("- ")
                    .append(cell.workload())
                    .append(" × `")
                    .append(cell.nemesis())
                    .append("` is ")
                    .append(cell.verdict())
                    .append(": ")
                    .append(cell.reason())
                    .append('\n'));
        }
        return table.toString();
    }

    /** Returns 1 if any pair is invalid, 2 if any is unknown or skipped, and otherwise 0. */
    int exitCode() {
        if (cells.stream().anyMatch(cell -> cell.verdict().equals("invalid"))) {
            return 1;
        }
        return cells.stream().allMatch(cell -> cell.verdict().equals("valid")) ? 0 : 2;
    }
}
