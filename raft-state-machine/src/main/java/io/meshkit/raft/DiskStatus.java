package io.meshkit.raft;

import java.util.Map;

/**
 * A member's current view of the health of its own disk and those of the other members. The server uses it to report
 * readiness and to refuse calls while its disk is stalled.
 *
 * @param ownReport the report on its own disk
 * @param otherReports the recent reports of other members; healthy members report only on request
 * @param unready whether clients should prefer another member
 * @param refusesCalls whether its disk has stalled and the others can serve without it
 */
public record DiskStatus(
        DiskReport ownReport, Map<NodeId, DiskReport> otherReports, boolean unready, boolean refusesCalls) {
    public static final DiskStatus UNMEASURED = new DiskStatus(DiskReport.UNMEASURED, Map.of(), false, false);

    public boolean isStalled() {
        return ownReport.state() == DiskReport.State.STALLED;
    }

    /** Whether the other member has asked not to be made the leader. */
    public boolean avoidsLeading(NodeId member) {
        return otherReports.getOrDefault(member, DiskReport.UNMEASURED).avoidsLeading();
    }
}
