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
    /** The number of positions, and the threshold that selects every instance. */
    public static final int POSITIONS = 1_000_000_000;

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

    /** Returns the plan as it was requested, without the names that the registry has added. */
    public static ConfigReleasePlan planOf(ConfigRelease release) {
        List<String> names = release.getPlan().getInstancesList();
        return release.getAddedToPlan() == 0
                ? release.getPlan()
                : release.getPlan().toBuilder()
                        .clearInstances()
                        .addAllInstances(names.subList(
                                0, names.size() - addedToPlan(release).size()))
                        .build();
    }

    /** Returns the names that the registry has added to the plan, for chosen clients that read nothing else. */
    public static List<String> addedToPlan(ConfigRelease release) {
        List<String> names = release.getPlan().getInstancesList();
        return names.subList(names.size() - Math.clamp(release.getAddedToPlan(), 0, names.size()), names.size());
    }

    /** Returns the requested plan, with the times that it omits taken from the defaults. */
    public static ConfigReleasePlan withTimesOf(ConfigReleasePlan defaults, ConfigReleasePlan requested) {
        ConfigReleasePlan.Builder plan = requested.toBuilder();
        if (!requested.hasWait()) {
            plan.setWait(defaults.getWait());
        }
        if (!requested.hasProgressDeadline() && defaults.hasProgressDeadline()) {
            plan.setProgressDeadline(defaults.getProgressDeadline());
        }
        return plan.build();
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
