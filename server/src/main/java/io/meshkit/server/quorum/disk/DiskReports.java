package io.meshkit.server.quorum.disk;

import io.meshkit.internal.v1.DiskState;
import io.meshkit.raft.DiskReport;
import io.meshkit.raft.DiskStatus;
import io.meshkit.raft.NodeId;
import io.meshkit.v1.DiskProblem;
import java.util.List;
import java.util.Locale;

/**
 * Converts the Raft replica's {@link DiskReport}, which says whether a member's disk is slow or stalled, to and from
 * protobuf, and into problem descriptions for operators.
 */
public final class DiskReports {
    private DiskReports() {}

    public static DiskState toProto(DiskReport report) {
        return DiskState.newBuilder()
                .setProblem(kind(report))
                .setDelayMs(report.delayMs())
                .setAvoidsLeading(report.avoidsLeading())
                .setPath(report.path())
                .build();
    }

    public static DiskReport fromProto(DiskState disk) {
        DiskReport.State state = switch (disk.getProblem()) {
            case SLOW -> DiskReport.State.SLOW;
            case STALLED -> DiskReport.State.STALLED;
            case KIND_UNSPECIFIED, CORRUPTION, UNRECOGNIZED -> DiskReport.State.HEALTHY;
        };
        return new DiskReport(state, disk.getDelayMs(), disk.getAvoidsLeading(), disk.getPath());
    }

    /** Reports each member's slow or stalled disk to {@code problems}, and clears those that have recovered. */
    public static void publish(NodeId self, DiskStatus status, DiskProblems problems) {
        publish(self, status.ownReport(), problems);
        status.otherReports().forEach((member, report) -> publish(member, report, problems));
    }

    private static void publish(NodeId member, DiskReport report, DiskProblems problems) {
        for (DiskProblem.Kind kind : List.of(DiskProblem.Kind.SLOW, DiskProblem.Kind.STALLED)) {
            if (kind == kind(report)) {
                problems.report(DiskProblem.newBuilder()
                        .setNode(member.value())
                        .setKind(kind)
                        .setPath(report.path())
                        .setMessage(
                                describeDelay(report) + ". Check the device and what else uses it. The member recovers"
                                        + " by itself when its disk does; otherwise replace the member")
                        .build());
            } else {
                problems.clear(member.value(), kind);
            }
        }
    }

    /** Describes a member's slow or stalled disk, for use within a sentence. */
    public static String describe(NodeId member, DiskReport report) {
        return "the disk of " + member + " (" + report.path() + ") is "
                + report.state().name().toLowerCase(Locale.ROOT) + ": " + describeDelay(report);
    }

    private static String describeDelay(DiskReport report) {
        return report.state() == DiskReport.State.STALLED
                ? "an operation has not returned for " + report.delayMs() / 1000 + " s"
                : "a sync takes " + report.delayMs() + " ms";
    }

    private static DiskProblem.Kind kind(DiskReport report) {
        return switch (report.state()) {
            case HEALTHY -> DiskProblem.Kind.KIND_UNSPECIFIED;
            case SLOW -> DiskProblem.Kind.SLOW;
            case STALLED -> DiskProblem.Kind.STALLED;
        };
    }
}
