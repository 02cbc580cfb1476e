package io.meshkit.api;

import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigRelease;
import io.meshkit.v1.ConfigReleaseInstance;
import io.meshkit.v1.ConfigReleaseInstanceState;
import io.meshkit.v1.ConfigReleasePlan;
import io.meshkit.v1.ConfigReleaseState;
import io.meshkit.v1.ConfigVersion;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Says which version of a config document an instance gets during a gradual release. */
public final class ConfigReleases {
    private static final int POSITIONS = 1_000_000_000;

    private ConfigReleases() {}

    public static boolean isRunning(ConfigRelease release) {
        return release.getState() == ConfigReleaseState.CONFIG_RELEASE_STATE_RUNNING;
    }

    /** Returns false for a candidate that was not promoted. */
    public static boolean wasCurrent(ConfigVersion version) {
        return version.getReleaseState() != ConfigReleaseState.CONFIG_RELEASE_STATE_ABORTED
                && version.getReleaseState() != ConfigReleaseState.CONFIG_RELEASE_STATE_RUNNING;
    }

    /** Returns true if the release is running, and its candidate is meant for the instance. */
    public static boolean selects(ConfigRelease release, String instance, Map<String, String> labels) {
        if (!isRunning(release)) {
            return false;
        }
        int position = position(release, instance);
        return names(release.getPlan(), instance, labels)
                || (release.getInstancesCount() == 0
                        ? position < release.getThreshold()
                        : release.getInstancesList().stream()
                                .anyMatch(chosen -> chosen.getPosition() == position && !hasLeft(chosen)));
    }

    /** Returns true if the plan gives the instance the candidate at once, by its name or its labels. */
    public static boolean names(ConfigReleasePlan plan, String instance, Map<String, String> labels) {
        return plan.getInstancesList().contains(instance)
                || (plan.getLabelsCount() > 0
                        && labels.entrySet().containsAll(plan.getLabelsMap().entrySet()));
    }

    public static boolean hasLeft(ConfigReleaseInstance instance) {
        return instance.getState() == ConfigReleaseInstanceState.CONFIG_RELEASE_INSTANCE_STATE_LEFT;
    }

    /** Returns the instance's place in the order in which percentages select instances. Each release has its own order. */
    public static int position(ConfigRelease release, String instance) {
        byte[] key = (release.getCandidate().getModRevision() + "/" + instance).getBytes(StandardCharsets.UTF_8);
        return (int) Long.remainderUnsigned(XxHash64.hash(key), POSITIONS);
    }

    /** Returns the percentages of the plan's steps. The step for named and labelled instances has 0. */
    public static List<Integer> steps(ConfigReleasePlan plan) {
        boolean namesInstances = plan.getInstancesCount() + plan.getLabelsCount() > 0;
        return Stream.concat(namesInstances ? Stream.of(0) : Stream.empty(), plan.getPercentagesList().stream())
                .toList();
    }

    /** Returns the current version as it was written, so that it stays equal while a release changes the record. */
    public static ConfigDocument current(ConfigDocument record) {
        return record.hasRelease()
                ? record.toBuilder()
                        .setMeta(record.getRelease().getCurrent())
                        .clearRelease()
                        .clearCandidateDocument()
                        .clearCandidateText()
                        .build()
                : record;
    }

    /** Returns the candidate of a running release as a version. It equals the current version after a promotion. */
    public static ConfigDocument candidate(ConfigDocument record) {
        ConfigDocument.Builder version = ConfigDocument.newBuilder()
                .setName(record.getName())
                .setMeta(record.getRelease().getCandidate());
        if (record.hasCandidateDocument()) {
            version.setDocument(record.getCandidateDocument());
        }
        return (record.hasCandidateText() ? version.setText(record.getCandidateText()) : version).build();
    }
}
