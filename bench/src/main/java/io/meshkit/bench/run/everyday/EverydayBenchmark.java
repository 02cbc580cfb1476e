package io.meshkit.bench.run.everyday;

import com.google.gson.JsonParseException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Runs the selected steps in order, on a new quorum for each scale. */
public final class EverydayBenchmark {
    /** Receives each result as soon as it is measured. */
    public interface Listener {
        void onResult(String step, Result result) throws IOException;
    }

    private final MeshData.Shape shape;
    private final List<TimedStep> selection;

    /**
     * Selects the steps whose name contains the text.
     *
     * @throws IllegalArgumentException if there is none
     */
    public EverydayBenchmark(MeshData.Shape shape, String text) {
        this.shape = shape;
        this.selection =
                Steps.all().stream().filter(step -> step.name().contains(text)).toList();
        if (selection.isEmpty()
                && Steps.loading(shape).stream().noneMatch(step -> step.name().contains(text))) {
            throw new IllegalArgumentException("no step contains '" + text + "'");
        }
    }

    /** Continues after a failed step, unless that step loads the data. */
    public void run(double scale, int basePort, Path logs, Listener listener) throws IOException, InterruptedException {
        try (Deployment deployment = new Deployment(new MeshData(shape, scale), basePort, logs)) {
            deployment.start();
            Map<String, Result> results = new HashMap<>();
            for (TimedStep step : Steps.loading(shape)) {
                Result result = runOnce(step, deployment, results);
                listener.onResult(step.name(), result);
                if (result.value() == null) {
                    return;
                }
            }
            for (TimedStep step : selection) {
                listener.onResult(step.name(), runOnce(step, deployment, results));
            }
        }
    }

    private static Result runOnce(TimedStep step, Deployment deployment, Map<String, Result> results)
            throws InterruptedException {
        Result result = results.get(step.name());
        if (result != null) {
            return result;
        }
        try {
            for (TimedStep needed : step.needs()) {
                Result earlier = runOnce(needed, deployment, results);
                if (earlier.value() == null) {
                    throw new IOException(needed.name() + ": " + earlier.note());
                }
            }
            result = step.action().run(deployment);
        } catch (IOException | UncheckedIOException | JsonParseException e) {
            result = Result.failure(e);
        }
        results.put(step.name(), result);
        return result;
    }
}
