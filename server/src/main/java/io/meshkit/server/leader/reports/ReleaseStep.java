package io.meshkit.server.leader.reports;

import com.google.protobuf.Message;
import io.meshkit.api.ConfigReleases;
import io.meshkit.api.internal.Quantities;
import io.meshkit.domain.kernel.Etags;
import io.meshkit.domain.rows.EncodedDocuments;
import io.meshkit.domain.validation.Times;
import io.meshkit.server.leader.reports.ReportStore.StoredReport;
import io.meshkit.v1.AdvanceConfigReleaseRequest;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigRelease;
import io.meshkit.v1.EndConfigReleaseRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.RecordMeta;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides from the instances' reports whether one step of a release begins, passes or fails. The step passes once all
 * instances that it has reached have used the candidate for the plan's wait, and have reported after that. Only
 * {@link #progress} is thread-safe.
 */
final class ReleaseStep {
    /** An instance whose report is this late has crashed or hangs. One that stops cleanly withdraws its report. */
    static final long LATE_MS = 15_000;

    /** How long an instance that has stopped cleanly may take to come back. */
    static final long RESTART_MS = 60_000;

    /** A command that was refused, for example while writes are fenced, is proposed again after this time. */
    private static final long RETRY_MS = 5_000;

    private static final int ALL_PERCENT = 100;

    private final String name;
    private final RecordMeta meta;
    private final ConfigRelease release;
    private final ReportedVersions versions;
    private final long startMs;

    /** When enough instances were last there, or the leader could not yet know. */
    private long lastCompleteMs;

    private long retryAtMs;
    private volatile String progress = "";

    ReleaseStep(ConfigDocument record, long nowMs) {
        this.name = record.getName();
        this.meta = record.getMeta();
        this.release = EncodedDocuments.releaseOf(record);
        this.versions = new ReportedVersions(ReportedVersions.idOf(meta), release);
        this.startMs = nowMs;
        this.lastCompleteMs = nowMs;
        this.retryAtMs = nowMs;
    }

    boolean isAbout(ConfigDocument record) {
        return record.getMeta().equals(meta);
    }

    String progress() {
        return progress;
    }

    /** @param areComplete false if running instances may be missing from the reports */
    Optional<Message> next(List<StoredReport> reports, boolean areComplete, long nowMs) {
        Optional<Message> command = decide(
                        reports.stream()
                                .filter(report -> report.participant() != null)
                                .toList(),
                        areComplete,
                        nowMs)
                .filter(_ -> nowMs >= retryAtMs);
        command.ifPresent(_ -> retryAtMs = nowMs + RETRY_MS);
        return command;
    }

    private Optional<Message> decide(List<StoredReport> reports, boolean areComplete, long nowMs) {
        for (StoredReport report : reports) {
            if (versions.isCandidate(report.rejected()) && isSelected(release, report)) {
                return abort("instance " + report.key().instance() + " rejected the candidate");
            }
            if (versions.isCandidate(report.applied()) && isLate(report, nowMs)) {
                return abort(
                        "instance " + report.key().instance() + " stopped reporting after it applied the candidate");
            }
        }
        if (!areComplete) {
            lastCompleteMs = nowMs;
            return waiting("The release waits until all running instances have reported to the leader.");
        }
        List<StoredReport> live =
                reports.stream().filter(report -> !isLate(report, nowMs)).toList();
        int reached = release.getReached();
        if (reached == 0) {
            return begin(release.getPercentage(), live);
        }
        int present = count(live, report -> isSelected(release, report));
        if (present >= reached) {
            lastCompleteMs = nowMs;
        } else if (nowMs - lastCompleteMs >= RESTART_MS) {
            return abort(
                    (reached - present) + " of the " + reached + " instances that received the candidate went down");
        }
        int confirmed = count(live, report -> versions.isCandidate(report.applied()));
        if (confirmed < reached) {
            return waiting("The step waits for " + (reached - confirmed) + " of its " + reached
                    + " instances to apply the candidate.");
        }
        Optional<Integer> nextStep = ConfigReleases.steps(release.getPlan()).stream()
                .filter(step -> step > release.getPercentage())
                .findFirst();
        if (nextStep.isEmpty() && release.getPercentage() < ALL_PERCENT) {
            return waiting(
                    "This is the last step. The release waits until it is promoted, aborted or given more steps.");
        }
        long waitMs = Times.ms(release.getPlan().getWait());
        int passed = count(
                live,
                report -> versions.isCandidate(report.applied())
                        && participant(report).ageMs() >= waitMs
                        && report.receivedMs() - startMs >= waitMs);
        if (passed < reached) {
            return waiting("The step passes once its instances have used the candidate for "
                    + Quantities.format(Duration.ofMillis(waitMs)) + ".");
        }
        return nextStep.isPresent()
                ? begin(nextStep.get(), live)
                : Optional.of(EndConfigReleaseRequest.newBuilder()
                        .setOptions(options("all steps have passed"))
                        .setName(name)
                        .setPromotes(true)
                        .build());
    }

    /** Sets the threshold so that the step has its exact share of the running instances, rounded up. */
    private Optional<Message> begin(int percentage, List<StoredReport> live) {
        List<Integer> positions = live.stream()
                .map(report -> report.key().instance())
                .distinct()
                .map(instance -> ConfigReleases.position(release, instance))
                .sorted()
                .toList();
        int share = Math.ceilDiv(positions.size() * percentage, ALL_PERCENT);
        int threshold = percentage == ALL_PERCENT
                ? ConfigReleases.POSITIONS
                : Math.max(release.getThreshold(), share == 0 ? 0 : positions.get(share - 1) + 1);
        ConfigRelease widened = release.toBuilder().setThreshold(threshold).build();
        int reached = count(live, report -> isSelected(widened, report));
        if (reached == 0) {
            return waiting(
                    "The step has not begun, because no running instance that accepts candidates belongs to it.");
        }
        return Optional.of(AdvanceConfigReleaseRequest.newBuilder()
                .setOptions(options("the step reaches " + reached + " of " + positions.size() + " instances"))
                .setName(name)
                .setPercentage(percentage)
                .setThreshold(threshold)
                .setReached(reached)
                .build());
    }

    private Optional<Message> abort(String reason) {
        return Optional.of(EndConfigReleaseRequest.newBuilder()
                .setOptions(options(reason))
                .setName(name)
                .build());
    }

    private Optional<Message> waiting(String explanation) {
        progress = explanation;
        return Optional.empty();
    }

    private MutationOptions options(String reason) {
        return MutationOptions.newBuilder()
                .setIfMatch(Etags.etagOf(meta))
                .setReason(reason)
                .setChangeTicket(release.getCandidate().getChangeTicket())
                .build();
    }

    /** Counts names, because an instance has two reports for a while after a crash. */
    private static int count(List<StoredReport> reports, Predicate<StoredReport> filter) {
        return (int) reports.stream()
                .filter(filter)
                .map(report -> report.key().instance())
                .distinct()
                .count();
    }

    private static boolean isSelected(ConfigRelease release, StoredReport report) {
        return ConfigReleases.selects(
                release, report.key().instance(), participant(report).labels());
    }

    private static boolean isLate(StoredReport report, long nowMs) {
        return nowMs - report.receivedMs() > participant(report).intervalMs() + LATE_MS;
    }

    private static ReportStore.Participant participant(StoredReport report) {
        return Objects.requireNonNull(report.participant());
    }
}
