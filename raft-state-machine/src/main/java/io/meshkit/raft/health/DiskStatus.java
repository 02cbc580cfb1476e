package io.meshkit.raft.health;

import io.meshkit.raft.NodeId;
import java.util.Map;

/**
 * What a member knows about the disks of the quorum at one moment.
 *
 * @param own          its own disk
 * @param others       the recent reports of other members; healthy members report only when they are asked
 * @param unready      whether clients should prefer another member
 * @param refusesCalls whether its disk has stalled while the others can serve without it
 */
public record DiskStatus(DiskReport own, Map<NodeId, DiskReport> others, boolean unready, boolean refusesCalls) {
    public static final DiskStatus UNMEASURED = new DiskStatus(DiskReport.UNMEASURED, Map.of(), false, false);

    public boolean isStalled() {
        return own.state() == DiskReport.State.STALLED;
    }

    /** Whether the other member has asked not to be made the leader. */
    public boolean avoidsLeading(NodeId member) {
        return others.getOrDefault(member, DiskReport.UNMEASURED).avoidsLeading();
    }
}
