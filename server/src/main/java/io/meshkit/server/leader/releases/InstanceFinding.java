package io.meshkit.server.leader.releases;

import io.meshkit.server.leader.releases.Observations.Report;
import io.meshkit.v1.ConfigReleaseInstance;
import io.meshkit.v1.ConfigReleaseInstanceState;
import io.meshkit.v1.ReleaseReport;
import java.util.List;

/** What the reports with the name of a chosen instance say about it. */
enum InstanceFinding {
    REJECTED,
    CRASHED,
    /** Its process has no report, although it has not been seen to stop. */
    MISSING,
    /** The same, while reports may still be on their way. */
    UNKNOWN,
    STOPPED,
    UNHEALTHY,
    /** It has started during the release, and has never been healthy, so nobody can tell whether the candidate is the cause. */
    NOT_YET_HEALTHY,
    /** It has not confirmed the candidate, or only its lease says that it still runs. */
    UNCONFIRMED,
    NEEDS_RESTART,
    APPLIED;

    /** An instance has several reports after a restart, or if processes share a name. The worst of them counts. */
    static InstanceFinding of(ConfigReleaseInstance instance, List<Report> reports, boolean areComplete) {
        List<Report> notStopped =
                reports.stream().filter(report -> !report.hasStopped()).toList();
        boolean hadStopped = instance.getState() == ConfigReleaseInstanceState.CONFIG_RELEASE_INSTANCE_STATE_STOPPED;
        if (any(reports, ReleaseReport.Use.USE_REJECTED)) {
            return REJECTED;
        }
        if (instance.getWasHealthy()
                && reports.stream()
                        .anyMatch(report -> report.content().getHealth() == ReleaseReport.Health.HEALTH_EXITED)) {
            return CRASHED;
        }
        if (notStopped.stream().anyMatch(Report::isLate)) {
            // With a second report, the lease may be that of the restarted process.
            return reports.size() == 1 && reports.getFirst().content().getHealth() == ReleaseReport.Health.HEALTH_ALIVE
                    ? UNCONFIRMED
                    : CRASHED;
        }
        if (!hadStopped
                && reports.stream().noneMatch(report -> report.content().getProcess() == instance.getProcess())) {
            return areComplete ? MISSING : UNKNOWN;
        }
        if (notStopped.isEmpty()) {
            return areComplete || !reports.isEmpty() ? STOPPED : UNKNOWN;
        }
        if (instance.getWasHealthy() && !notStopped.stream().allMatch(Report::isHealthy)) {
            return UNHEALTHY;
        }
        if (!notStopped.stream()
                .allMatch(report -> report.isHealthy() || report.content().getUnhealthyBefore())) {
            return NOT_YET_HEALTHY;
        }
        if (any(notStopped, ReleaseReport.Use.USE_UNSPECIFIED)) {
            return UNCONFIRMED;
        }
        return any(notStopped, ReleaseReport.Use.USE_NEEDS_RESTART) ? NEEDS_RESTART : APPLIED;
    }

    private static boolean any(List<Report> reports, ReleaseReport.Use use) {
        return reports.stream().anyMatch(report -> report.content().getUse() == use);
    }
}
