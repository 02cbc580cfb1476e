package io.meshkit.bench.run.detection;

import io.meshkit.bench.run.loop.Median;
import io.meshkit.report.ResultTable;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The times from one kind of fault until the caller dropped the instance. The component names are the JSON keys in
 * {@code detection.json}.
 */
public record DetectionResult(
        String system, String fault, double medianSeconds, double maxSeconds, List<Double> seconds) {

    public static final ResultTable<DetectionResult> TABLE = new ResultTable<DetectionResult>()
            .text("system", DetectionResult::system)
            .text("fault", DetectionResult::fault)
            .number("median s", "%.1f", DetectionResult::medianSeconds)
            .number("max s", "%.1f", DetectionResult::maxSeconds)
            .text(
                    "samples",
                    result -> result.seconds.stream()
                            .map(sample -> ResultTable.format("%.1f", sample))
                            .collect(Collectors.joining(" ")));

    static DetectionResult of(String system, InstanceFault fault, List<Double> seconds) {
        return new DetectionResult(system, fault.label(), Median.of(seconds), Collections.max(seconds), seconds);
    }
}
