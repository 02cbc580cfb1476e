package io.meshkit.jepsen.run;

import io.meshkit.jepsen.cluster.Cluster;
import io.meshkit.jepsen.nemesis.Nemeses;
import io.meshkit.jepsen.nemesis.Nemesis;
import io.meshkit.jepsen.os.Capabilities;
import io.meshkit.jepsen.report.TestInfo;
import io.meshkit.jepsen.report.TestInfo.Skipped;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * Splits the faults requested for a test into those that this machine can inject and those that must be skipped because
 * an operating system feature is missing. It also builds the description of the run for the report.
 *
 * @param skipped the skipped faults, with the reasons
 * @param supported the injectors of the supported faults, by name
 */
record FaultSelection(List<Skipped> skipped, SequencedMap<String, Nemesis> supported) {

    /**
     * Classifies the named faults.
     *
     * @throws IllegalArgumentException if a fault is unknown
     */
    static FaultSelection select(List<String> nemeses, Capabilities capabilities) {
        List<Skipped> skipped = new ArrayList<>();
        SequencedMap<String, Nemesis> supported = new LinkedHashMap<>();
        for (String name : nemeses) {
            Nemesis nemesis = Nemeses.create(name);
            String missingReason = capabilities.firstMissingReason(nemesis.requiredCapabilities());
            if (missingReason == null) {
                supported.put(name, nemesis);
            } else {
                skipped.add(new Skipped(name, missingReason));
            }
        }
        return new FaultSelection(List.copyOf(skipped), supported);
    }

    List<Skipped> requiredButSkipped(RunOptions options) {
        return skipped.stream().filter(skip -> options.requires(skip.what())).toList();
    }

    /**
     * Describes the run for the report.
     *
     * @param extraSettings settings that only became known during the run
     */
    TestInfo describe(RunOptions options, SequencedMap<String, String> extraSettings) {
        SequencedMap<String, String> settings = new LinkedHashMap<>();
        settings.put("transport", options.transports().label());
        settings.put("quietMs", Long.toString(options.quietMs()));
        settings.put("faultMs", Long.toString(options.faultMs()));
        if (!options.conditions().isNone()) {
            settings.put("conditions", options.conditions().describe());
        }
        settings.putAll(extraSettings);
        return new TestInfo(
                String.join(",", options.workloads()) + " × "
                        + (options.nemeses().isEmpty() ? "none" : String.join(",", options.nemeses())),
                options.workloads(),
                options.nemeses(),
                Cluster.nodeIds(options.nodes()),
                options.seed(),
                options.timeLimitSeconds(),
                options.rate(),
                options.threads(),
                Instant.now().toString(),
                options.command(),
                skipped,
                settings);
    }
}
