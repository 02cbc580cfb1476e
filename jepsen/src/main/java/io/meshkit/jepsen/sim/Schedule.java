package io.meshkit.jepsen.sim;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import io.meshkit.jepsen.history.JsonObjects;
import io.omnirelay.transport.internal.formats.JsonTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The complete input of one run of the deterministic cluster simulation: the number of nodes and a list of steps, such
 * as client requests, message deliveries and crashes. It can be saved as JSON and replayed.
 */
public record Schedule(int nodes, List<Step> steps) {
    private static final Gson GSON = new GsonBuilder().create();
    private static final String TYPE_FIELD = "step";

    public Schedule {
        steps = List.copyOf(steps);
        if (nodes < 1) {
            throw new IllegalArgumentException("a schedule needs a node");
        }
    }

    /** Formats one step per line, which keeps the file readable and easy to diff. */
    public String toJson() {
        StringBuilder json = new StringBuilder("{\"nodes\":" + nodes + ",\"steps\":[\n");
        for (int i = 0; i < steps.size(); i++) {
            JsonObject step = JsonObjects.of(TYPE_FIELD, steps.get(i).getClass().getSimpleName());
            GSON.toJsonTree(steps.get(i))
                    .getAsJsonObject()
                    .entrySet()
                    .forEach(each -> step.add(each.getKey(), each.getValue()));
            json.append(step).append(i + 1 < steps.size() ? ",\n" : "\n");
        }
        return json.append("]}\n").toString();
    }

    /**
     * Parses the output of {@link #toJson}.
     *
     * @throws IllegalArgumentException if the JSON is not a valid schedule
     */
    public static Schedule parse(String json) {
        try {
            JsonObject schedule = JsonTrees.parseLenient(json).getAsJsonObject();
            List<Step> steps = new ArrayList<>();
            JsonArray stepsJson = schedule.getAsJsonArray("steps");
            for (JsonElement each : stepsJson) {
                steps.add(parseStep(each.getAsJsonObject()));
            }
            return new Schedule(schedule.get("nodes").getAsInt(), steps);
        } catch (JsonParseException | IllegalStateException | NullPointerException | ClassCastException e) {
            throw new IllegalArgumentException("not a schedule: " + e.getMessage(), e);
        }
    }

    public static Schedule read(Path file) throws IOException {
        return parse(Files.readString(file));
    }

    private static Step parseStep(JsonObject object) {
        String name = object.get(TYPE_FIELD).getAsString();
        for (Class<?> type : Step.class.getPermittedSubclasses()) {
            if (type.getSimpleName().equals(name)) {
                return (Step) GSON.fromJson(object, type);
            }
        }
        throw new IllegalArgumentException("unknown step " + name);
    }
}
