package io.meshkit.server.leader.config;

import com.google.protobuf.Timestamp;
import io.meshkit.api.ConfigReleases;
import io.meshkit.api.PeerFitness;
import io.meshkit.domain.peers.PeerKind;
import io.meshkit.domain.validation.Times;
import io.meshkit.server.leader.config.ReportStore.StoredReport;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ConfigRelease;
import io.meshkit.v1.ConfigVersionId;
import io.meshkit.v1.Peer;
import io.meshkit.v1.ReleaseReport;
import java.util.List;
import java.util.Objects;

/** Combines the stored reports on a document with the state of their peers, into what a release needs to know. */
final class ReleaseReports {
    private ReleaseReports() {}

    static List<ReleaseReport> of(List<StoredReport> reports, ConfigRelease release, StoreView view, long nowMs) {
        return reports.stream()
                .filter(report -> report.participant() != null)
                .map(report -> of(report, Objects.requireNonNull(report.participant()), release, view, nowMs))
                .toList();
    }

    private static ReleaseReport of(
            StoredReport report,
            ReportStore.Participant participant,
            ConfigRelease release,
            StoreView view,
            long nowMs) {
        String instance = report.key().instance();
        Peer peer = Objects.requireNonNullElse(
                PeerKind.PEER.get(
                        view, PeerKind.PEER.ref(participant.peerId().isEmpty() ? instance : participant.peerId())),
                Peer.getDefaultInstance());
        ReleaseReport.Health health = participant.hasExited()
                ? ReleaseReport.Health.HEALTH_EXITED
                : healthOf(peer, !participant.peerId().isEmpty());
        boolean isPeerDown =
                health != ReleaseReport.Health.HEALTH_ALIVE && health != ReleaseReport.Health.HEALTH_UNSPECIFIED;
        Timestamp downSince =
                peer.hasDown() ? peer.getDown().getSince() : peer.getHealth().getReportedAt();
        return ReleaseReport.newBuilder()
                .setInstance(instance)
                .setProcess(Long.hashCode(report.key().reporter()))
                .setNamed(ConfigReleases.names(release.getPlan(), instance, participant.labels()))
                .setKnowsRelease(
                        participant.releaseRevision() == release.getCandidate().getModRevision())
                .setUse(useOf(report, ReportedVersions.idOf(release.getCandidate())))
                .setHealth(participant.isUnhealthy() && !isPeerDown ? ReleaseReport.Health.HEALTH_UNHEALTHY : health)
                .setUnhealthyBefore(participant.wasUnhealthyBefore()
                        || (isPeerDown
                                && peer.hasMeta()
                                && Times.unixMs(downSince)
                                        < Times.unixMs(release.getCandidate().getUpdatedAt())))
                .setAge(Times.duration(nowMs - report.receivedMs()))
                .setInterval(Times.duration(participant.intervalMs()))
                .build();
    }

    private static ReleaseReport.Use useOf(StoredReport report, ConfigVersionId candidate) {
        if (report.rejected().equals(candidate)) {
            return ReleaseReport.Use.USE_REJECTED;
        }
        if (report.isWithdrawn()) {
            return ReleaseReport.Use.USE_WITHDRAWN;
        }
        if (!report.applied().equals(candidate)) {
            return ReleaseReport.Use.USE_UNSPECIFIED;
        }
        return report.needsRestart() ? ReleaseReport.Use.USE_NEEDS_RESTART : ReleaseReport.Use.USE_APPLIED;
    }

    private static ReleaseReport.Health healthOf(Peer peer, boolean mustExist) {
        return switch (peer.getStatus()) {
            case PEER_STATUS_UNSPECIFIED, UNRECOGNIZED ->
                mustExist ? ReleaseReport.Health.HEALTH_UNHEALTHY : ReleaseReport.Health.HEALTH_UNSPECIFIED;
            case PEER_STATUS_ALIVE -> {
                if (PeerFitness.isFailing(peer)) {
                    yield ReleaseReport.Health.HEALTH_UNHEALTHY;
                }
                yield peer.hasLease() ? ReleaseReport.Health.HEALTH_ALIVE : ReleaseReport.Health.HEALTH_UNSPECIFIED;
            }
            case PEER_STATUS_SUSPECT, PEER_STATUS_LEFT ->
                switch (peer.getDown().getReason()) {
                    case DOWN_REASON_STOPPED -> ReleaseReport.Health.HEALTH_STOPPED;
                    case DOWN_REASON_EXITED -> ReleaseReport.Health.HEALTH_EXITED;
                    default -> ReleaseReport.Health.HEALTH_UNHEALTHY;
                };
        };
    }
}
