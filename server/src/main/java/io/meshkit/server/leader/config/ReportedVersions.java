package io.meshkit.server.leader.config;

import io.meshkit.api.ConfigReleases;
import io.meshkit.server.leader.config.ReportStore.StoredReport;
import io.meshkit.v1.ConfigInstanceState;
import io.meshkit.v1.ConfigRelease;
import io.meshkit.v1.ConfigVersionId;
import io.meshkit.v1.RecordMeta;

/**
 * Compares reports with a document's versions. A client that knows nothing of releases reports the record's revision,
 * which each step changes, so a version is recognized by its number and a range of revisions.
 *
 * @param record the record's version number and latest revision
 * @param release has no state if the record has no release
 */
record ReportedVersions(ConfigVersionId record, ConfigRelease release) {
    static ConfigVersionId idOf(RecordMeta meta) {
        return ConfigVersionId.newBuilder()
                .setRevision(meta.getModRevision())
                .setVersion(meta.getVersion())
                .build();
    }

    ConfigVersionId current() {
        return release.hasCurrent() ? idOf(release.getCurrent()) : record;
    }

    ConfigInstanceState stateOf(StoredReport report) {
        if (isCandidate(report.rejected()) || isCurrent(report.rejected())) {
            return ConfigInstanceState.CONFIG_INSTANCE_STATE_REJECTED;
        }
        if (report.isApplying()) {
            return ConfigInstanceState.CONFIG_INSTANCE_STATE_OUTDATED;
        }
        if (report.needsRestart() && (isCandidate(report.applied()) || isCurrent(report.applied()))) {
            return ConfigInstanceState.CONFIG_INSTANCE_STATE_NEEDS_RESTART;
        }
        if (isCandidate(report.applied())) {
            return ConfigInstanceState.CONFIG_INSTANCE_STATE_CANDIDATE;
        }
        return isCurrent(report.applied())
                ? ConfigInstanceState.CONFIG_INSTANCE_STATE_APPLIED
                : ConfigInstanceState.CONFIG_INSTANCE_STATE_OUTDATED;
    }

    private boolean isCandidate(ConfigVersionId id) {
        return ConfigReleases.isRunning(release) && id.equals(idOf(release.getCandidate()));
    }

    private boolean isCurrent(ConfigVersionId id) {
        return id.getRevision() == current().getRevision()
                || (id.getVersion() == record.getVersion()
                        && id.getRevision() > current().getRevision()
                        && id.getRevision() <= record.getRevision());
    }
}
