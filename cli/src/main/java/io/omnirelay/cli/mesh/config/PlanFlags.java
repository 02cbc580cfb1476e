package io.omnirelay.cli.mesh.config;

import io.meshkit.api.ConfigReleases;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigReleasePlan;
import io.omnirelay.cli.input.OptionValues;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say which instances get a candidate, and when. */
final class PlanFlags {
    private static final List<Integer> DEFAULT_STEPS = List.of(5, 25, 100);

    @Option(
            names = "--steps",
            paramLabel = "PERCENT",
            split = ",",
            description =
                    "The share of the instances in each step, such as 5,25,100. After 100, the candidate is promoted."
                            + " After any other last step, the release waits for you.")
    List<String> percentages = new ArrayList<>();

    @Option(
            names = "--instance",
            paramLabel = "NAME",
            description = "An instance that gets the candidate first, as config status names it. Repeatable.")
    List<String> instances = new ArrayList<>();

    @Option(
            names = "--instance-label",
            paramLabel = "KEY=VALUE",
            description = "The instances that have all of these labels get the candidate first. Repeatable.")
    Map<String, String> labels = new HashMap<>();

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            description = "How long the instances of each step must use the candidate. Default: 5m.")
    @Nullable
    String wait;

    @Option(
            names = "--progress-deadline",
            paramLabel = "TIME",
            description =
                    "Abort if a step does not progress for this time after its wait; 0 waits for you. Default: 10m.")
    @Nullable
    String progressDeadline;

    boolean isGiven() {
        return namesTargets() || wait != null || progressDeadline != null;
    }

    private boolean namesTargets() {
        return !percentages.isEmpty() || !instances.isEmpty() || !labels.isEmpty();
    }

    /** Returns the plan for this document. If its release is running, the options only change that plan. */
    ConfigReleasePlan planFor(@Nullable ConfigDocument record) {
        return applyTo(
                record != null && ConfigReleases.isRunning(record.getRelease())
                        ? ConfigReleases.planOf(record.getRelease())
                        : ConfigReleasePlan.newBuilder()
                                .addAllPercentages(namesTargets() ? List.of() : DEFAULT_STEPS)
                                .build());
    }

    /** Returns the plan with these options. Names are added to it, and the other options replace their parts. */
    private ConfigReleasePlan applyTo(ConfigReleasePlan earlier) {
        ConfigReleasePlan.Builder plan = earlier.toBuilder();
        instances.stream()
                .distinct()
                .filter(name -> !earlier.getInstancesList().contains(name))
                .forEach(plan::addInstances);
        if (!labels.isEmpty()) {
            plan.clearLabels().putAllLabels(labels);
        }
        if (!percentages.isEmpty()) {
            plan.clearPercentages();
            percentages.forEach(step -> plan.addPercentages(OptionValues.percentage("--steps", step)));
        }
        if (wait != null) {
            plan.setWait(RegistryException.millis(
                    OptionValues.durationOrZero("--wait", wait).toMillis()));
        }
        if (progressDeadline != null) {
            plan.setProgressDeadline(
                    RegistryException.millis(OptionValues.durationOrZero("--progress-deadline", progressDeadline)
                            .toMillis()));
        }
        return plan.build();
    }
}
