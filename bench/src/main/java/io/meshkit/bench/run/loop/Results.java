package io.meshkit.bench.run.loop;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import io.meshkit.bench.run.fleet.FleetPhase;
import io.meshkit.bench.run.quorum.FsyncLatency;
import io.meshkit.bench.run.quorum.KernelCounts;
import io.meshkit.bench.run.quorum.Machine;
import io.meshkit.bench.systems.BenchmarkWorkload;
import io.omnirelay.transport.internal.formats.JsonWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Collects the results of {@code bench run} and formats them as {@code bench.json}. Samples are grouped by system and
 * by cell, which is one workload at one number of calls in flight. Separate lists hold the recovery times and the
 * results of the trickle workload (single puts at a low rate) and the fleet workload (many simulated application
 * instances). Not thread-safe.
 *
 * <p>Keys of the JSON format may be added but never removed. An unknown value is null, never 0.
 */
public final class Results {
    private static final String FORMAT = "meshkit.bench/1";
    private static final Gson GSON = new GsonBuilder().serializeNulls().create();

    private final BenchmarkPlan plan;
    private final Machine machine;
    private final @Nullable FsyncLatency disk;
    private final Instant startedAt;
    private final Map<String, String> descriptionsBySystem = new LinkedHashMap<>();
    private final Map<CellKey, List<Sample>> samples = new LinkedHashMap<>();
    private final Map<RecoveryKey, List<Double>> recoveryTimesMs = new LinkedHashMap<>();
    private final List<Sample> warmupSamples = new ArrayList<>();
    private final Map<String, WarmUp> warmUpsBySystem = new LinkedHashMap<>();
    private final List<TrickleWindow> trickles = new ArrayList<>();
    private final List<FleetPhase> fleet = new ArrayList<>();
    private @Nullable MeasuredConditions conditions;

    private record CellKey(String system, BenchmarkPlan.Cell cell) {}

    /** Identifies a workload that times a single event per round, such as a failover. */
    record RecoveryKey(String system, BenchmarkWorkload workload) {}

    public Results(BenchmarkPlan plan, Machine machine, @Nullable FsyncLatency disk, Instant startedAt) {
        this.plan = plan;
        this.machine = machine;
        this.disk = disk;
        this.startedAt = startedAt;
    }

    void add(Sample sample) {
        samples.computeIfAbsent(new CellKey(sample.system(), sample.cell()), unusedKey -> new ArrayList<>())
                .add(sample);
    }

    public void add(TrickleWindow window) {
        trickles.add(window);
    }

    public void add(FleetPhase phase) {
        fleet.add(phase);
    }

    public List<FleetPhase> fleet() {
        return fleet;
    }

    public List<TrickleWindow> trickles() {
        return trickles;
    }

    /** Adds a sample of a warm-up round, which appears in the JSON but in no summary. */
    void addWarmup(Sample sample) {
        warmupSamples.add(sample);
    }

    /** Returns the sample of the first warm-up round, or null if there is none. */
    @Nullable
    Sample firstWarmupRound(String system, BenchmarkPlan.Cell cell) {
        return warmupSamples.stream()
                .filter(sample ->
                        sample.system().equals(system) && sample.cell().equals(cell))
                .findFirst()
                .orElse(null);
    }

    /** Returns the warm-up of each system, or an empty map if the number of warm-up rounds was fixed. */
    Map<String, WarmUp> warmUps() {
        return warmUpsBySystem;
    }

    /** Adds the recovery time of one round in milliseconds, or NaN if the system did not recover in time. */
    public void addRecoveryTime(String system, BenchmarkWorkload workload, double ms) {
        recoveryTimesMs
                .computeIfAbsent(new RecoveryKey(system, workload), unusedKey -> new ArrayList<>())
                .add(ms);
    }

    /** Sets the description that reports show for a system. */
    public void setDescription(String system, String description) {
        descriptionsBySystem.put(system, description);
    }

    public void setConditions(MeasuredConditions conditions) {
        this.conditions = conditions;
    }

    @Nullable
    MeasuredConditions conditions() {
        return conditions;
    }

    boolean hasRoundTripTime() {
        return conditions != null && conditions.configured().roundTrip().isPositive();
    }

    /** Converts a latency to multiples of the configured round trip. The result is not finite if there is none. */
    double roundTrips(double latencyMs) {
        return conditions == null
                ? Double.NaN
                : latencyMs / conditions.configured().roundTripMs();
    }

    Map<String, String> systems() {
        return descriptionsBySystem;
    }

    /** Returns the names of the registry's targets, or those of the other systems. */
    List<String> systemNames(boolean selectRegistry) {
        return descriptionsBySystem.keySet().stream()
                .filter(system -> system.startsWith("meshkit") == selectRegistry)
                .toList();
    }

    public Map<RecoveryKey, List<Double>> recoveryTimesMs() {
        return recoveryTimesMs;
    }

    BenchmarkPlan plan() {
        return plan;
    }

    Instant startedAt() {
        return startedAt;
    }

    /** Returns a summary of each cell measured so far, in the order of measurement. */
    public List<CellSummary> summaries() {
        return samples.values().stream().map(CellSummary::of).toList();
    }

    Machine machine() {
        return machine;
    }

    @Nullable
    FsyncLatency disk() {
        return disk;
    }

    /** Returns a cell's sample from each round, or an empty list if it was not measured. */
    List<Sample> rounds(String system, BenchmarkPlan.Cell cell) {
        return samples.getOrDefault(new CellKey(system, cell), List.of());
    }

    /** Returns each local node's highest resident memory at the end of a measurement, by node name. */
    Map<String, Long> rssBytes() {
        return Sample.maxRssBytesByNode(samples.values().stream().flatMap(List::stream));
    }

    public String toJson() {
        JsonObject root = new JsonObject();
        root.addProperty("format", FORMAT);
        root.addProperty("startedAt", startedAt.toString());
        root.add("plan", planJson());
        root.add("machine", GSON.toJsonTree(machine));
        root.add("disk", disk == null ? JsonNull.INSTANCE : diskJson(disk));
        JsonArray cells = new JsonArray();
        samples.values().forEach(rounds -> cells.add(cellJson(rounds)));
        root.add("cells", cells);
        root.add("systems", GSON.toJsonTree(descriptionsBySystem));
        JsonArray durations = new JsonArray();
        recoveryTimesMs.forEach((key, roundValues) -> durations.add(timeJson(key, roundValues)));
        root.add("times", durations);
        JsonArray warmupsJson = new JsonArray();
        warmupSamples.forEach(sample -> warmupsJson.add(warmupJson(sample)));
        root.add("warmups", warmupsJson);
        JsonArray settling = new JsonArray();
        warmUpsBySystem.forEach((system, warmUp) -> settling.add(settlingJson(system, warmUp)));
        root.add("untilWarm", settling);
        root.add(
                "trickles",
                GSON.toJsonTree(trickles.stream().map(TrickleWindow::toJson).toList()));
        root.add("fleet", GSON.toJsonTree(fleet));
        root.add("conditions", conditions == null ? JsonNull.INSTANCE : conditions.toJson());
        return JsonWriter.indented(root) + "\n";
    }

    private static JsonObject settlingJson(String system, WarmUp warmUp) {
        JsonObject json = new JsonObject();
        json.addProperty("system", system);
        json.addProperty("settled", warmUp.isSettled());
        json.addProperty("rounds", warmUp.rounds());
        json.addProperty("elapsedMs", warmUp.elapsed().toMillis());
        return json;
    }

    private static JsonObject timeJson(RecoveryKey key, List<Double> roundValues) {
        JsonObject json = new JsonObject();
        json.addProperty("system", key.system());
        json.addProperty("work", key.workload().label());
        json.addProperty("medianMs", finiteOrNull(Median.of(roundValues)));
        JsonArray rounds = new JsonArray();
        roundValues.forEach(ms -> rounds.add(finiteOrNull(ms)));
        json.add("roundsMs", rounds);
        return json;
    }

    private JsonObject planJson() {
        JsonObject json = new JsonObject();
        json.add(
                "works",
                GSON.toJsonTree(
                        plan.workloads().stream().map(BenchmarkWorkload::label).toList()));
        json.add("outstanding", GSON.toJsonTree(plan.outstanding()));
        json.add("arrivalsPerSecond", GSON.toJsonTree(plan.arrivals()));
        json.addProperty("warmupMs", plan.warmup().toMillis());
        json.addProperty("durationMs", plan.duration().toMillis());
        json.addProperty("warmupRounds", plan.warmupRounds());
        json.addProperty("rounds", plan.rounds());
        json.addProperty("keys", plan.keys());
        json.addProperty("valueBytes", plan.valueBytes());
        json.addProperty("watchers", plan.watchers());
        return json;
    }

    public static JsonObject diskJson(FsyncLatency disk) {
        JsonObject json = new JsonObject();
        json.addProperty("directory", disk.directory().toString());
        json.addProperty("fdatasyncs", disk.syncs());
        json.addProperty("blockBytes", FsyncLatency.BLOCK_BYTES);
        json.addProperty("p50Ms", disk.p50Ms());
        json.addProperty("p99Ms", disk.p99Ms());
        return json;
    }

    private JsonObject cellJson(List<Sample> rounds) {
        CellSummary summary = CellSummary.of(rounds);
        JsonObject json = cellKeyJson(summary.system(), summary.cell());
        JsonObject median = new JsonObject();
        addMetrics(
                median,
                summary.perSecond(),
                summary.p50Ms(),
                summary.p95Ms(),
                summary.p99Ms(),
                summary.p999Ms(),
                summary.serverMicros(),
                summary.clientMicros(),
                summary.othersCores());
        median.addProperty("p50RoundTrips", finiteOrNull(roundTrips(summary.p50Ms())));
        median.addProperty("p99RoundTrips", finiteOrNull(roundTrips(summary.p99Ms())));
        json.add("median", median);
        json.addProperty("retries", summary.retries());
        json.add("errors", GSON.toJsonTree(summary.errors()));
        JsonArray roundValues = new JsonArray();
        rounds.forEach(sample -> roundValues.add(sampleJson(sample)));
        json.add("rounds", roundValues);
        return json;
    }

    private static JsonObject cellKeyJson(String system, BenchmarkPlan.Cell cell) {
        JsonObject json = new JsonObject();
        json.addProperty("system", system);
        json.addProperty("work", cell.workload().label());
        json.addProperty("outstanding", cell.isOpenLoop() ? null : cell.outstanding());
        json.addProperty("arrivalsPerSecond", cell.isOpenLoop() ? cell.arrivalsPerSecond() : null);
        return json;
    }

    private static JsonObject warmupJson(Sample sample) {
        JsonObject json = cellKeyJson(sample.system(), sample.cell());
        sampleJson(sample).asMap().forEach(json::add);
        return json;
    }

    public static JsonObject sampleJson(Sample sample) {
        OperationStats stats = sample.stats();
        JsonObject json = new JsonObject();
        json.addProperty("round", sample.round());
        json.addProperty("leader", sample.leader());
        json.addProperty("operations", stats.operations());
        json.addProperty("elapsedMs", stats.elapsedNanos() / 1e6);
        addMetrics(
                json,
                stats.perSecond(),
                stats.percentileMs(50),
                stats.percentileMs(95),
                stats.percentileMs(99),
                stats.percentileMs(99.9),
                sample.serverMicrosPerOperation(),
                sample.clientMicrosPerOperation(),
                sample.othersCores());
        json.addProperty("maxMs", finiteOrNull(stats.percentileMs(100)));
        json.addProperty("retries", stats.retries());
        json.add("errors", GSON.toJsonTree(stats.errors()));
        JsonArray nodes = new JsonArray();
        for (int i = 0; i < sample.nodeCpuNanos().size(); i++) {
            JsonObject node = new JsonObject();
            node.addProperty("node", sample.nodes().get(i));
            node.addProperty("cpuMs", sample.nodeCpuNanos().get(i) / 1e6);
            node.addProperty("rssBytes", sample.nodeRssBytes().get(i));
            nodes.add(node);
        }
        json.add("nodes", nodes);
        if (!sample.kernelCounts().equals(KernelCounts.NONE)) {
            json.add("kernelCounts", GSON.toJsonTree(sample.kernelCounts()));
        }
        return json;
    }

    private static void addMetrics(
            JsonObject json,
            double perSecond,
            double p50Ms,
            double p95Ms,
            double p99Ms,
            double p999Ms,
            @Nullable Double serverMicros,
            @Nullable Double clientMicros,
            double othersCores) {
        json.addProperty("perSecond", finiteOrNull(perSecond));
        json.addProperty("p50Ms", finiteOrNull(p50Ms));
        json.addProperty("p95Ms", finiteOrNull(p95Ms));
        json.addProperty("p99Ms", finiteOrNull(p99Ms));
        json.addProperty("p999Ms", finiteOrNull(p999Ms));
        json.addProperty("serverCpuMicrosPerOperation", serverMicros);
        json.addProperty("clientCpuMicrosPerOperation", clientMicros);
        json.addProperty("othersCores", finiteOrNull(othersCores));
    }

    public static @Nullable Double finiteOrNull(double value) {
        return Double.isFinite(value) ? value : null;
    }
}
