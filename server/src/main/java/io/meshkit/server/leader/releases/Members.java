package io.meshkit.server.leader.releases;

import io.meshkit.api.ConfigReleases;
import io.meshkit.server.leader.releases.Observations.Report;
import io.meshkit.v1.ConfigRelease;
import io.meshkit.v1.ConfigReleaseInstance;
import io.meshkit.v1.ConfigReleaseInstanceOrBuilder;
import io.meshkit.v1.ConfigReleaseInstanceState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The set of instances that a release has chosen, by position, and the part of it that is stored. Not thread-safe. */
final class Members {
    /** Every instance receives the record, so it has the names and times of only this many. */
    private static final int NAMED_PER_STEP_MAX = 50;

    private static final int NAMED_MAX = 200;

    private final Map<Integer, ChosenInstance> byPosition = new LinkedHashMap<>();

    /** When this leader chose each member. */
    private final Map<Integer, Long> chosenAtMs = new HashMap<>();

    /** The named instances that have left. */
    private final List<ConfigReleaseInstance> former = new ArrayList<>();

    /** The members whose names the record has. */
    private final Set<Integer> namedPositions = new HashSet<>();

    private final Map<Integer, Integer> namedByStep = new HashMap<>();
    private int named;

    Members(ConfigRelease release, long nowMs) {
        for (ConfigReleaseInstance instance : release.getInstancesList()) {
            if (ConfigReleases.hasLeft(instance)) {
                former.add(instance);
            } else {
                byPosition.put(instance.getPosition(), ChosenInstance.of(instance, nowMs));
            }
            if (!instance.getName().isEmpty()) {
                countNamed(instance);
            }
        }
    }

    Collection<ChosenInstance> all() {
        return byPosition.values();
    }

    int size() {
        return byPosition.size();
    }

    boolean contains(int position) {
        return byPosition.containsKey(position);
    }

    /** @param isNew false if the instance may have had the candidate for a while, so that its time of receipt is unknown */
    void add(int position, Report report, int percentage, boolean isNew, Moment now) {
        ConfigReleaseInstance.Builder instance = ConfigReleaseInstance.newBuilder()
                .setPosition(position)
                .setState(ConfigReleaseInstanceState.CONFIG_RELEASE_INSTANCE_STATE_CHOSEN)
                .setProcess(report.content().getProcess())
                .setWasHealthy(report.isHealthy())
                .setName(report.content().getInstance())
                .setRegion(report.region())
                .setPercentage(percentage);
        if (named < NAMED_MAX && namedByStep.getOrDefault(percentage, 0) < NAMED_PER_STEP_MAX) {
            countNamed(instance);
            if (isNew) {
                instance.setReceivedAt(now.timestamp());
            }
        }
        byPosition.put(
                position, new ChosenInstance(instance.build(), InstanceFinding.UNCONFIRMED, now.monotonicMs(), false));
        chosenAtMs.put(position, now.monotonicMs());
    }

    private void countNamed(ConfigReleaseInstanceOrBuilder instance) {
        named++;
        namedByStep.merge(instance.getPercentage(), 1, Integer::sum);
        if (instance.getState() != ConfigReleaseInstanceState.CONFIG_RELEASE_INSTANCE_STATE_LEFT) {
            namedPositions.add(instance.getPosition());
        }
    }

    /** Returns false for the report of a process that had gone silent before its name was chosen. */
    boolean concerns(ChosenInstance member, Report report) {
        return report.content().getProcess() == member.instance().getProcess()
                || report.dueMs() >= chosenAtMs.getOrDefault(member.instance().getPosition(), Long.MIN_VALUE);
    }

    /** Replaces each member that has not failed by its next state, and removes those that have left. */
    void update(UnaryOperator<ChosenInstance> next) {
        byPosition.replaceAll((_, member) -> member.hasFailed() ? member : next.apply(member));
        for (ChosenInstance member : List.copyOf(byPosition.values())) {
            ConfigReleaseInstance instance = member.instance();
            if (ConfigReleases.hasLeft(instance)) {
                byPosition.remove(instance.getPosition());
                chosenAtMs.remove(instance.getPosition());
                if (namedPositions.remove(instance.getPosition())) {
                    former.add(instance);
                }
            }
        }
    }

    /** Returns the instances as the record lists them. */
    List<ConfigReleaseInstance> toStored() {
        ChosenInstance failed =
                all().stream().filter(ChosenInstance::hasFailed).findFirst().orElse(null);
        return Stream.concat(
                        former.stream(),
                        all().stream()
                                .map(member -> namedPositions.contains(
                                                        member.instance().getPosition())
                                                || member.equals(failed)
                                        ? member.instance()
                                        : member.instance().toBuilder()
                                                .clearName()
                                                .clearRegion()
                                                .clearPercentage()
                                                .clearLeftAt()
                                                .build()))
                .toList();
    }
}
