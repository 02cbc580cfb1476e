package io.meshkit.server.leader.releases;

import com.google.protobuf.Message;
import io.meshkit.api.ConfigReleases;
import io.meshkit.api.internal.Quantities;
import io.meshkit.domain.kernel.Etags;
import io.meshkit.domain.validation.Times;
import io.meshkit.server.leader.releases.Observations.Report;
import io.meshkit.v1.AdvanceConfigReleaseRequest;
import io.meshkit.v1.ConfigRelease;
import io.meshkit.v1.ConfigReleaseInstance;
import io.meshkit.v1.EndConfigReleaseRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.ReleaseReport;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Decides the steps of one release. A step is a set of instances, which is kept at the step's share of those that are
 * running. It passes when each of them has used the candidate for the plan's wait. Only {@link #progress} is thread-safe.
 */
public final class ReleaseRun {
    /** A command that was refused, for example while writes are fenced, is proposed again after this time. */
    private static final long RETRY_MS = 5_000;

    /** Every instance receives each change of the record, so a large fleet's changes are written less often. */
    private static final long WRITE_PAUSE_MS_PER_MEMBER = 2;

    private static final int ALL_PERCENT = 100;

    private final String name;
    private final long startMs;
    private final Members members;
    private int threshold;

    /** The members that do not read the list of instances, and so are named in the plan. */
    private final SortedSet<String> addedToPlan;

    /** The release as the record had it at the last decision. */
    private ConfigRelease release;

    /** The positions of the instances of which the step takes its share. */
    private final Set<Integer> counted = new HashSet<>();

    /** Until this time, new instances are counted too. */
    private long countUntilMs = Long.MIN_VALUE;

    /** The clean stops of members, until the first one has survived the candidate. A candidate may be what stops them. */
    private int earlyStops;

    /** True until all instances have reported, if an earlier leader gave some the candidate and could not list them. */
    private boolean findsEarlierMembers;

    private boolean hasSurvivor;
    private long lastProgressMs;
    private long writeAtMs = Long.MIN_VALUE;
    private long proposedForRevision;
    private long retryAtMs;
    private volatile String progress = "";

    public ReleaseRun(String name, ConfigRelease release, long nowMs) {
        this.name = name;
        this.release = release;
        this.startMs = nowMs;
        this.lastProgressMs = nowMs;
        this.members = new Members(release, nowMs);
        this.threshold = release.getThreshold();
        this.addedToPlan = new TreeSet<>(ConfigReleases.addedToPlan(release));
        this.findsEarlierMembers = release.getInstancesCount() == 0 && (threshold > 0 || release.getReached() > 0);
        this.hasSurvivor = release.getReached() > 0;
    }

    public boolean isAbout(ConfigRelease other) {
        return other.getCandidate().equals(release.getCandidate());
    }

    /** Returns a sentence that says what the release is waiting for. */
    public String progress() {
        return progress;
    }

    /**
     * Returns the command that is due, if any.
     *
     * @param meta the header of the document's record
     * @param canList false if the quorum's upgrade is not finalized, so that only the threshold can select instances
     */
    public Optional<Message> next(
            RecordMeta meta, ConfigRelease stored, Observations observed, boolean canList, Moment now) {
        if (stored.getPercentage() != release.getPercentage()
                || !ConfigReleases.planOf(stored).equals(ConfigReleases.planOf(release))) {
            beginStep(now.monotonicMs());
        }
        release = stored;
        SortedMap<Integer, List<Report>> instances = observed.reports().stream()
                .collect(Collectors.groupingBy(
                        report -> ConfigReleases.position(
                                release, report.content().getInstance()),
                        TreeMap::new,
                        Collectors.toList()));
        addSelfSelected(instances, now);
        findsEarlierMembers &= !observed.isComplete();
        updateMembers(instances, observed.isComplete(), now);
        int share = observed.isComplete() ? fillShare(instances, canList, now) : 0;

        if (canList) {
            selectOldClients(instances);
        }

        List<ConfigReleaseInstance> list = canList ? members.toStored() : List.of();
        MutationOptions.Builder options = MutationOptions.newBuilder()
                .setIfMatch(Etags.etagOf(meta))
                .setChangeTicket(release.getCandidate().getChangeTicket());
        Optional<Message> command = decide(share, observed, list, options, now.monotonicMs())
                .filter(_ -> meta.getModRevision() != proposedForRevision || now.monotonicMs() >= retryAtMs);
        if (command.isPresent()) {
            proposedForRevision = meta.getModRevision();
            retryAtMs = now.monotonicMs() + RETRY_MS;
            writeAtMs = now.monotonicMs() + WRITE_PAUSE_MS_PER_MEMBER * members.size();
        }
        return command;
    }

    private void beginStep(long nowMs) {
        members.update(member -> member.atNewStep(nowMs));
        counted.clear();
        lastProgressMs = nowMs;
        writeAtMs = nowMs;
    }

    /** Adds the instances that take the candidate without having been chosen one by one. */
    private void addSelfSelected(SortedMap<Integer, List<Report>> instances, Moment now) {
        instances.forEach((position, reports) -> reports.stream()
                .filter(report -> !members.contains(position) && report.isRunning())
                .filter(report -> report.content().getNamed()
                        || report.content().getUse() == ReleaseReport.Use.USE_REJECTED
                        || (position < Math.max(threshold, release.getThreshold())
                                && (release.getInstancesCount() == 0
                                        || !report.content().getKnowsRelease())))
                .max(Comparator.comparingLong(Report::receivedMs))
                .ifPresent(
                        report -> members.add(position, report, release.getPercentage(), !findsEarlierMembers, now)));
    }

    private void updateMembers(SortedMap<Integer, List<Report>> instances, boolean areComplete, Moment now) {
        members.update(member -> {
            List<Report> reports = instances.getOrDefault(member.instance().getPosition(), List.of()).stream()
                    .filter(report -> members.concerns(member, report)
                            && (isRecent(report)
                                    || report.content().getProcess()
                                            == member.instance().getProcess()))
                    .toList();
            ChosenInstance next = member.next(reports, areComplete, waitMs(), now);
            if (next.hasPassed() && !member.hasPassed()) {
                lastProgressMs = now.monotonicMs();
            }
            hasSurvivor |= next.hasSurvived(now.monotonicMs());
            earlyStops += next.hasStoppedSince(member) ? 1 : 0;
            return next;
        });
    }

    /** Returns true if the process was still running after the release had begun. */
    private boolean isRecent(Report report) {
        return report.content().getKnowsRelease() || report.receivedMs() >= startMs;
    }

    /** Chooses instances, healthy ones first, until the step has its share. Returns that share. */
    private int fillShare(SortedMap<Integer, List<Report>> instances, boolean canList, Moment now) {
        SortedMap<Integer, Report> running = new TreeMap<>();
        instances.forEach((position, reports) -> reports.stream()
                .filter(Report::isRunning)
                .max(Comparator.comparingLong(Report::receivedMs))
                .ifPresent(report -> running.put(position, report)));
        retainCounted(running.keySet(), now.monotonicMs());
        // With 100 %, a member that has stopped or is not counted must not take the place of a running instance.
        long others = release.getPercentage() < ALL_PERCENT
                ? 0
                : members.all().stream()
                        .filter(member -> !running.containsKey(member.instance().getPosition()))
                        .count();
        int share = Math.ceilDiv(running.size() * release.getPercentage(), ALL_PERCENT) + (int) others;

        List<Map.Entry<Integer, Report>> waiting = running.entrySet().stream()
                .filter(instance -> !members.contains(instance.getKey()))
                .sorted(Comparator.comparing(
                        instance -> canList && !instance.getValue().isHealthy()))
                .toList();
        boolean mayRaiseThreshold = true;
        for (Map.Entry<Integer, Report> instance : waiting) {
            Report report = instance.getValue();
            // An instance that is gone already would look as if the candidate had crashed it.
            boolean isChosen = members.size() < share && isRecent(report) && !report.isOverdue();
            if (!canList) {
                // The threshold cannot skip an instance.
                mayRaiseThreshold &= isChosen;
                isChosen = mayRaiseThreshold;
                threshold = isChosen ? Math.max(threshold, instance.getKey() + 1) : threshold;
            }
            if (isChosen) {
                members.add(instance.getKey(), report, release.getPercentage(), true, now);
            }
        }
        return share;
    }

    /**
     * Clients of 0.7.0 know only the plan and the threshold. Below 100 %, the threshold would also select new instances
     * beyond the step's share.
     */
    private void selectOldClients(SortedMap<Integer, List<Report>> instances) {
        List<ReleaseReport> running = instances.values().stream()
                .flatMap(List::stream)
                .filter(Report::isRunning)
                .map(Report::content)
                .toList();
        running.forEach(report -> addedToPlan.remove(report.getInstance()));
        running.stream()
                .filter(report -> !report.getKnowsRelease() && !report.getNamed())
                .forEach(report -> addedToPlan.add(report.getInstance()));
        addedToPlan.removeIf(instance -> !members.contains(ConfigReleases.position(release, instance)));
        if (release.getPercentage() == ALL_PERCENT
                && (!addedToPlan.isEmpty() || threshold == ConfigReleases.POSITIONS)) {
            threshold = ConfigReleases.POSITIONS;
            addedToPlan.clear();
        } else {
            threshold = 0;
        }
    }

    /**
     * Removes the instances that have started more than one wait after the step, unless they are the majority. They belong
     * to the next step, because in a large fleet some instance would always be too new for this one to pass.
     */
    private void retainCounted(Set<Integer> running, long nowMs) {
        if (isHeld() || 2 * running.stream().filter(counted::contains).count() <= running.size()) {
            countUntilMs = nowMs + waitMs();
        }
        if (nowMs <= countUntilMs) {
            counted.addAll(running);
        }
        running.retainAll(counted);
    }

    private Optional<Message> decide(
            int share,
            Observations observed,
            List<ConfigReleaseInstance> list,
            MutationOptions.Builder options,
            long nowMs) {
        EndConfigReleaseRequest.Builder end =
                EndConfigReleaseRequest.newBuilder().setName(name).addAllInstances(list);
        Optional<ChosenInstance> failed =
                members.all().stream().filter(ChosenInstance::hasFailed).findFirst();
        if (failed.isPresent()) {
            return Optional.of(
                    end.setOptions(options.setReason(failed.get().describe())).build());
        }
        if (!hasSurvivor && earlyStops > Math.max(1, members.size())) {
            return Optional.of(end.setOptions(
                            options.setReason("every instance that received the candidate stopped soon afterwards"))
                    .build());
        }
        Optional<String> obstacle = findObstacle(share, observed);
        progress = obstacle.map(text -> "The step waits, because " + text + ".")
                .orElse(
                        isHeld()
                                ? "This is the last step. The release waits until it is promoted, aborted or given more steps."
                                : "");
        long deadlineMs = Times.ms(release.getPlan().getProgressDeadline());
        if (obstacle.isPresent() && !isHeld() && deadlineMs > 0 && nowMs - lastProgressMs > waitMs() + deadlineMs) {
            return Optional.of(
                    end.setOptions(options.setReason("the progress deadline has passed, because " + obstacle.get()))
                            .build());
        }
        if (obstacle.isEmpty() && release.getPercentage() == ALL_PERCENT) {
            return Optional.of(end.setOptions(options.setReason("all steps have passed"))
                    .setPromotes(true)
                    .build());
        }
        int percentage = nextPercentage().filter(_ -> obstacle.isEmpty()).orElse(release.getPercentage());
        boolean hasChanged = threshold != release.getThreshold()
                || !List.copyOf(addedToPlan).equals(ConfigReleases.addedToPlan(release))
                || members.size() != release.getReached()
                || !list.equals(release.getInstancesList());
        // The first list takes the place of the threshold, so it must not leave anybody out.
        boolean mayWrite = nowMs >= writeAtMs && (observed.isComplete() || release.getInstancesCount() > 0);
        if (percentage == release.getPercentage() && !(hasChanged && mayWrite)) {
            return Optional.empty();
        }
        return Optional.of(AdvanceConfigReleaseRequest.newBuilder()
                .setOptions(options.setReason(
                        percentage == release.getPercentage()
                                ? "the number of instances with the candidate is " + members.size()
                                : "the step has passed, and the next one has " + percentage + " %"))
                .setName(name)
                .setPercentage(percentage)
                .setThreshold(threshold)
                .addAllAddedToPlan(addedToPlan)
                .setReached(members.size())
                .addAllInstances(list)
                .build());
    }

    /** Says why the step has not passed. */
    private Optional<String> findObstacle(int share, Observations observed) {
        if (!observed.isComplete()) {
            return Optional.of(observed.missing());
        }
        if (members.size() == 0 && share == 0) {
            return Optional.of("no running instance that accepts candidates belongs to it");
        }
        List<ChosenInstance> open = members.all().stream()
                .filter(member -> !member.hasPassed())
                .sorted(Comparator.comparing(ChosenInstance::finding))
                .toList();
        if (open.isEmpty() || open.getFirst().finding() == InstanceFinding.APPLIED) {
            if (members.size() < share) {
                return Optional.of("only " + members.size() + " of the " + share
                        + " instances that it needs have reported since the release began");
            }
            return open.stream()
                    .findFirst()
                    .map(_ -> "its instances have not yet used the candidate for "
                            + Quantities.format(Duration.ofMillis(waitMs())));
        }
        long others = open.stream()
                        .filter(member -> member.finding() == open.getFirst().finding())
                        .count()
                - 1;
        return Optional.of(open.getFirst().describe() + (others == 0 ? "" : " (and " + others + " more)"));
    }

    private Optional<Integer> nextPercentage() {
        return ConfigReleases.steps(release.getPlan()).stream()
                .filter(step -> step > release.getPercentage())
                .findFirst();
    }

    /** Returns true if the plan ends here, so that a person has to decide. */
    private boolean isHeld() {
        return release.getPercentage() < ALL_PERCENT && nextPercentage().isEmpty();
    }

    private long waitMs() {
        return Times.ms(release.getPlan().getWait());
    }
}
