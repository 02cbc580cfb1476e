package io.meshkit.server.leader.releases;

import io.meshkit.domain.validation.Times;
import io.meshkit.v1.ListReleaseReportsResponse;
import io.meshkit.v1.ReleaseReport;
import java.util.List;

/**
 * What the leader knows about the instances of one release, in all regions.
 *
 * @param missing says which instances may be missing from the reports; empty if none are
 */
public record Observations(List<Report> reports, String missing) {
    /** A process whose report is this late has crashed or hangs. It is enough to repeat a call that has timed out. */
    static final long LATE_MS = 25_000;

    /** @param receivedMs when the report arrived, on the deciding leader's monotonic clock */
    public record Report(ReleaseReport content, String region, long receivedMs) {
        boolean isOverdue() {
            return Times.ms(content.getAge()) > Times.ms(content.getInterval());
        }

        boolean isLate() {
            return Times.ms(content.getAge()) > Times.ms(content.getInterval()) + LATE_MS;
        }

        /** The peer tells of a clean stop even if the withdrawal of the report was lost. */
        boolean hasStopped() {
            return content.getUse() == ReleaseReport.Use.USE_WITHDRAWN
                    || (isLate() && content.getHealth() == ReleaseReport.Health.HEALTH_STOPPED);
        }

        boolean isRunning() {
            return !hasStopped() && !isLate();
        }

        boolean isHealthy() {
            return content.getHealth() == ReleaseReport.Health.HEALTH_ALIVE
                    || content.getHealth() == ReleaseReport.Health.HEALTH_UNSPECIFIED;
        }

        long dueMs() {
            return receivedMs + Times.ms(content.getInterval());
        }
    }

    /** @param readMs when the region was asked */
    public static List<Report> reportsOf(ListReleaseReportsResponse response, String region, long readMs) {
        return response.getReportsList().stream()
                .map(report -> new Report(report, region, readMs - Times.ms(report.getAge())))
                .toList();
    }

    boolean isComplete() {
        return missing.isEmpty();
    }
}
