package io.meshkit.server.leader.releases;

import static io.meshkit.v1.ConfigReleaseInstanceState.CONFIG_RELEASE_INSTANCE_STATE_APPLIED;
import static io.meshkit.v1.ConfigReleaseInstanceState.CONFIG_RELEASE_INSTANCE_STATE_CHOSEN;
import static io.meshkit.v1.ConfigReleaseInstanceState.CONFIG_RELEASE_INSTANCE_STATE_FAILED;
import static io.meshkit.v1.ConfigReleaseInstanceState.CONFIG_RELEASE_INSTANCE_STATE_LEFT;
import static io.meshkit.v1.ConfigReleaseInstanceState.CONFIG_RELEASE_INSTANCE_STATE_NEEDS_RESTART;
import static io.meshkit.v1.ConfigReleaseInstanceState.CONFIG_RELEASE_INSTANCE_STATE_STOPPED;

import io.meshkit.server.leader.releases.Observations.Report;
import io.meshkit.v1.ConfigReleaseInstance;
import io.meshkit.v1.ConfigReleaseInstanceState;
import java.util.List;

/**
 * An instance that a release has chosen, and the transitions between its states.
 *
 * @param instance the part that the document's record keeps, so that it survives an election
 * @param sinceMs since when the finding has been the same, for the same process
 * @param hasPassed true if it has used the candidate for the wait in the present step
 */
record ChosenInstance(ConfigReleaseInstance instance, InstanceFinding finding, long sinceMs, boolean hasPassed) {
    /** Allows for a reload, and for a clean stop, which begins with being not ready. */
    static final long UNHEALTHY_MS = 30_000;

    /** How long an instance that has stopped cleanly keeps its place, so that it can start with the candidate. */
    static final long RESTART_MS = 60_000;

    private static final long SURVIVAL_MS = 30_000;

    static ChosenInstance of(ConfigReleaseInstance instance, long nowMs) {
        return new ChosenInstance(instance, InstanceFinding.UNKNOWN, nowMs, false);
    }

    /** Returns the member as it is after these reports. */
    ChosenInstance next(List<Report> reports, boolean areComplete, long waitMs, Moment now) {
        InstanceFinding found = InstanceFinding.of(instance, reports, areComplete);
        List<Report> running = reports.stream().filter(Report::isRunning).toList();
        ConfigReleaseInstance.Builder next = instance.toBuilder();
        if (found != InstanceFinding.MISSING && found != InstanceFinding.UNKNOWN && !running.isEmpty()) {
            follow(next, running);
        }
        long since = found == finding && next.getProcess() == instance.getProcess() ? sinceMs : now.monotonicMs();
        long lastedMs = now.monotonicMs() - since;
        ConfigReleaseInstanceState state = switch (found) {
            case REJECTED, CRASHED -> CONFIG_RELEASE_INSTANCE_STATE_FAILED;
            case MISSING ->
                lastedMs < Observations.LATE_MS ? instance.getState() : CONFIG_RELEASE_INSTANCE_STATE_FAILED;
            case UNKNOWN -> instance.getState();
            case STOPPED ->
                lastedMs < RESTART_MS ? CONFIG_RELEASE_INSTANCE_STATE_STOPPED : CONFIG_RELEASE_INSTANCE_STATE_LEFT;
            case UNHEALTHY ->
                lastedMs < UNHEALTHY_MS ? CONFIG_RELEASE_INSTANCE_STATE_CHOSEN : CONFIG_RELEASE_INSTANCE_STATE_FAILED;
            case NOT_YET_HEALTHY, UNCONFIRMED -> CONFIG_RELEASE_INSTANCE_STATE_CHOSEN;
            case NEEDS_RESTART -> CONFIG_RELEASE_INSTANCE_STATE_NEEDS_RESTART;
            case APPLIED -> CONFIG_RELEASE_INSTANCE_STATE_APPLIED;
        };
        boolean passes = switch (found) {
            // Only a report from after the wait shows that the process has survived it.
            case APPLIED -> hasPassed || running.stream().allMatch(report -> report.receivedMs() > since + waitMs);
            // A clean restart does not repeat the wait, or a large fleet would never finish a step.
            case STOPPED, UNKNOWN -> hasPassed;
            case REJECTED, CRASHED, MISSING, UNHEALTHY, NOT_YET_HEALTHY, UNCONFIRMED, NEEDS_RESTART -> false;
        };
        next.setState(state);
        if (state == CONFIG_RELEASE_INSTANCE_STATE_STOPPED || state == CONFIG_RELEASE_INSTANCE_STATE_FAILED) {
            next.setLeftAt(next.hasLeftAt() ? next.getLeftAt() : now.timestamp());
        } else if (state != CONFIG_RELEASE_INSTANCE_STATE_LEFT) {
            next.clearLeftAt();
        }
        return new ChosenInstance(next.build(), found, since, passes);
    }

    /** Takes over the process that runs now. A new leader also learns the name in this way. */
    private static void follow(ConfigReleaseInstance.Builder instance, List<Report> running) {
        Report report = running.stream()
                .filter(each -> each.content().getProcess() == instance.getProcess())
                .findFirst()
                .orElse(running.getFirst());
        instance.setProcess(report.content().getProcess())
                .setName(report.content().getInstance())
                .setRegion(report.region())
                .setWasHealthy(instance.getWasHealthy() || running.stream().allMatch(Report::isHealthy));
    }

    /** Returns the member at the start of a step, whose wait it has to go through again. */
    ChosenInstance atNewStep(long nowMs) {
        return new ChosenInstance(instance, finding, finding == InstanceFinding.APPLIED ? nowMs : sinceMs, false);
    }

    /** Returns true if the process that it had as this earlier member has stopped cleanly. */
    boolean hasStoppedSince(ChosenInstance earlier) {
        return earlier.instance.getState() != CONFIG_RELEASE_INSTANCE_STATE_STOPPED
                && (finding == InstanceFinding.STOPPED || instance.getProcess() != earlier.instance.getProcess());
    }

    /** Returns true if the candidate has not made this instance stop at once. */
    boolean hasSurvived(long nowMs) {
        return hasPassed
                || finding == InstanceFinding.NEEDS_RESTART
                || (finding == InstanceFinding.APPLIED && nowMs - sinceMs >= SURVIVAL_MS);
    }

    boolean hasFailed() {
        return instance.getState() == CONFIG_RELEASE_INSTANCE_STATE_FAILED;
    }

    /** Says what keeps the member from passing, or why it has failed. It omits what the instance wrote, which may be secret. */
    String describe() {
        return (instance.getName().isEmpty() ? "an instance" : "instance " + instance.getName())
                + (instance.getRegion().isEmpty() ? " " : " in " + instance.getRegion() + " ")
                + switch (finding) {
                    case REJECTED -> "rejected the candidate";
                    case CRASHED -> "crashed, exited or stopped reporting after it received the candidate";
                    case MISSING, UNKNOWN -> "has not reported again, and was not seen to stop cleanly";
                    case STOPPED -> "has stopped, and is not back yet";
                    case UNHEALTHY -> "became unhealthy after it received the candidate";
                    case NOT_YET_HEALTHY -> "has not been healthy yet, or its peer does not exist";
                    case UNCONFIRMED -> "has not confirmed the candidate";
                    case NEEDS_RESTART -> "needs a restart to use the candidate";
                    case APPLIED -> "uses the candidate";
                };
    }
}
