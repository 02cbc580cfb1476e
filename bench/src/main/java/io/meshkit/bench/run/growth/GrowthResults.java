package io.meshkit.bench.run.growth;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import io.meshkit.bench.run.loop.Results;
import io.meshkit.bench.run.quorum.FsyncLatency;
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
 * Collects the results of one run of {@code bench growth}, which measures the registry at growing numbers of shard
 * records and of watchers, and formats them as {@code growth.json}. A step is the result at one such number. Not
 * thread-safe.
 *
 * <p>Keys of the JSON format may be added but never removed. An unknown value is null, never 0. The key "calm"
 * describes the wait for the nodes to become idle before a step, and "works" lists workloads.
 */
public final class GrowthResults {
    private static final String FORMAT = "meshkit.bench.growth/1";
    private static final Gson GSON = new GsonBuilder().serializeNulls().create();

    private final GrowthPlan plan;
    private final String command;
    private final Machine machine;
    private final @Nullable FsyncLatency disk;
    private final Instant startedAt;
    private final Map<Integer, SizeStep> sizeSteps = new LinkedHashMap<>();
    private final List<WatchStep> watchSteps = new ArrayList<>();

    /**
     * Creates empty results.
     *
     * @param command the command line that repeats the run
     */
    public GrowthResults(
            GrowthPlan plan, String command, Machine machine, @Nullable FsyncLatency disk, Instant startedAt) {
        this.plan = plan;
        this.command = command;
        this.machine = machine;
        this.disk = disk;
        this.startedAt = startedAt;
    }

    /** Adds the step, replacing an earlier one for the same number of shards. */
    void put(SizeStep step) {
        sizeSteps.put(step.shards(), step);
    }

    void add(WatchStep step) {
        watchSteps.add(step);
    }

    List<SizeStep> sizes() {
        return List.copyOf(sizeSteps.values());
    }

    List<WatchStep> watches() {
        return List.copyOf(watchSteps);
    }

    GrowthPlan plan() {
        return plan;
    }

    String command() {
        return command;
    }

    Machine machine() {
        return machine;
    }

    Instant startedAt() {
        return startedAt;
    }

    /** Returns true if every workload completed some calls and every watcher received the correct events. */
    public boolean passed() {
        return sizeSteps.values().stream()
                        .flatMap(step -> step.samples().stream())
                        .allMatch(sample -> sample.stats().operations() > 0)
                && watchSteps.stream().allMatch(WatchStep::passed);
    }

    String toJson() {
        JsonObject root = new JsonObject();
        root.addProperty("format", FORMAT);
        root.addProperty("startedAt", startedAt.toString());
        root.addProperty("command", command);
        root.add("plan", planJson());
        root.add("machine", GSON.toJsonTree(machine));
        root.add("disk", disk == null ? JsonNull.INSTANCE : Results.diskJson(disk));
        JsonArray steps = new JsonArray();
        sizeSteps.values().forEach(step -> steps.add(sizeJson(step)));
        root.add("sizes", steps);
        JsonArray watcherSteps = new JsonArray();
        watchSteps.forEach(step -> watcherSteps.add(watchJson(step)));
        root.add("watchers", watcherSteps);
        return JsonWriter.indented(root) + "\n";
    }

    private JsonObject planJson() {
        JsonObject json = new JsonObject();
        json.add("shards", GSON.toJsonTree(plan.shards()));
        json.add(
                "works",
                GSON.toJsonTree(
                        plan.workloads().stream().map(BenchmarkWorkload::label).toList()));
        json.addProperty("outstanding", plan.outstanding());
        json.addProperty("warmupMs", plan.warmup().toMillis());
        json.addProperty("durationMs", plan.duration().toMillis());
        json.addProperty("valueBytes", plan.valueBytes());
        json.add("watchers", GSON.toJsonTree(plan.watchers()));
        json.addProperty("watchersPerNamespace", GrowthPlan.WATCHERS_PER_NAMESPACE);
        json.addProperty("rate", plan.rate());
        json.addProperty("calmWithinMs", plan.idleTimeout().toMillis());
        return json;
    }

    private JsonObject sizeJson(SizeStep step) {
        JsonObject json = new JsonObject();
        json.addProperty("shards", step.shards());
        json.addProperty("written", step.shardsWritten());
        json.addProperty("fillSeconds", step.fillSeconds());
        json.add("calm", idleJson(step.idle()));
        JsonArray workloadsJson = new JsonArray();
        step.samples().forEach(sample -> {
            JsonObject workloadJson = new JsonObject();
            workloadJson.addProperty("work", sample.cell().workload().label());
            Results.sampleJson(sample).asMap().forEach(workloadJson::add);
            workloadsJson.add(workloadJson);
        });
        json.add("works", workloadsJson);
        JsonArray nodes = new JsonArray();
        Map<String, Long> rss = step.rssBytes();
        for (int i = 0; i < machine.localNodes().size(); i++) {
            String name = machine.localNodes().get(i);
            JsonObject node = new JsonObject();
            node.addProperty("node", name);
            node.addProperty("rssBytesMost", rss.get(name));
            node.addProperty(
                    "dataBytes",
                    step.dataBytes().isEmpty() ? null : step.dataBytes().get(i));
            nodes.add(node);
        }
        json.add("nodes", nodes);
        return json;
    }

    private static JsonObject idleJson(IdleWait.Outcome idle) {
        JsonObject json = new JsonObject();
        json.addProperty("seconds", idle.seconds());
        json.addProperty("cores", Results.finiteOrNull(idle.cores()));
        json.addProperty("reached", Double.isNaN(idle.cores()) ? null : idle.becameIdle());
        return json;
    }

    private static JsonObject watchJson(WatchStep step) {
        JsonObject json = new JsonObject();
        json.addProperty("watchers", step.watchers());
        json.addProperty("namespaces", step.namespaces());
        json.add("calm", idleJson(step.idle()));
        json.add("sample", GSON.toJsonTree(step.sample()));
        json.addProperty("failure", step.failure());
        json.addProperty("clientRssBytes", step.clientRssBytes() == 0 ? null : step.clientRssBytes());
        return json;
    }
}
