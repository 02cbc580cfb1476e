package io.omnirelay.cli.ops.members;

import io.meshkit.v1.QuorumMember;
import io.omnirelay.cli.doctor.DoctorCheck;
import io.omnirelay.cli.doctor.Finding;
import io.omnirelay.cli.ops.CommandHint;
import io.omnirelay.cli.ops.members.QuorumView.NodeStatus;
import java.util.List;
import java.util.Optional;

/**
 * The quorum members that are running but have lost their data, with advice for the operator. Such members do not
 * respond to clients, so they are known only from the other members' status.
 *
 * @param isMajorityLost true if the remaining voters are not a majority, and so cannot readmit the members that lost
 *     their data
 */
public record LostMembers(List<String> nodes, boolean isMajorityLost) {
    private static final String REBUILD_HINT =
            "Rebuild the quorum from the data directory or backup that has the highest revision";
    private static final String RECOVER_COMMAND = "omnirelay quorum recover --from DIR --dry-run";

    public static LostMembers of(QuorumView view) {
        List<String> nodes = view.nodes().stream()
                .filter(nodeStatus -> nodeStatus.status() == null)
                .map(NodeStatus::node)
                .filter(node -> view.nodes().stream().anyMatch(other -> reportsDataLoss(other, node)))
                .toList();
        long lostVoters = view.members().stream()
                .filter(QuorumView::isVoter)
                .map(QuorumMember::getNode)
                .filter(nodes::contains)
                .count();
        return new LostMembers(nodes, lostVoters > 0 && view.voters() - lostVoters <= view.voters() / 2);
    }

    private static boolean reportsDataLoss(NodeStatus nodeStatus, String node) {
        return nodeStatus.status() != null
                && nodeStatus.status().getMembersWithoutDataList().contains(node);
    }

    /** Returns advice on what the operator should do about these members. */
    public CommandHint hint() {
        return isMajorityLost
                ? new CommandHint(REBUILD_HINT, RECOVER_COMMAND)
                : CommandHint.withoutCommand(
                        "A member that has lost its data rejoins automatically while a majority of the members"
                                + " is serving. Check its log for progress.");
    }

    /** Returns a warning if the quorum has to be rebuilt. */
    public Optional<Finding> lostMajorityWarning() {
        String observation = String.join(", ", nodes) + (nodes.size() == 1 ? " has lost its" : " have lost their")
                + " data, and the remaining members do not form a majority";
        return isMajorityLost
                ? Optional.of(DoctorCheck.MAJORITY
                        .warning("quorum", observation, REBUILD_HINT)
                        .withCommand(RECOVER_COMMAND))
                : Optional.empty();
    }
}
