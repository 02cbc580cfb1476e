package io.omnirelay.cli.quorum;

import io.meshkit.v1.ListQuorumMembersResponse;
import io.meshkit.v1.QuorumChange;
import io.meshkit.v1.QuorumMember;
import io.meshkit.v1.QuorumMemberRecord;
import io.omnirelay.cli.ops.members.QuorumView;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.TextTable;
import io.omnirelay.cli.output.Visible;

/** Prints the table of {@code quorum members list}, and the next step for each member that has no vote. */
final class MembersView {
    private MembersView() {}

    static void print(ListQuorumMembersResponse response, Streams streams) {
        TextTable.<QuorumMember>builder()
                .text("NODE", QuorumMember::getNode)
                .state("ROLE", member -> member.getLeader() ? "leader" : member.getMembership())
                .state(
                        "STATE",
                        member -> !member.getReachable() ? "silent" : QuorumView.isVoter(member) ? "ready" : "joining")
                .number("MATCH", QuorumMember::getMatchIndex)
                .text("HTTPS", QuorumMember::getHttpsAddress)
                .text("GRPC", QuorumMember::getGrpcAddress)
                .text("RAFT", QuorumMember::getRaftAddress)
                .text("NODE-ADDRESS", QuorumMember::getNodeAddress)
                .build()
                .print(response.getMembersList(), streams);
        QuorumChange change = response.getChange();
        // A repair consists of two changes, so the end of one does not mean that the member is back.
        boolean isFinishedRepairStep =
                change.getKind().equals("return") && change.getPhase().equals("done");
        if (!change.getKind().isEmpty() && !isFinishedRepairStep) {
            streams.out().println(describe(change));
        }
        for (QuorumMemberRecord record : response.getHistoryList()) {
            if (response.getMembersList().stream()
                    .anyMatch(member -> member.getNode().equals(record.getNode()) && !QuorumView.isVoter(member))) {
                streams.out().println(record.getNode() + " has no vote: " + nextStep(record, change));
            }
        }
    }

    private static String nextStep(QuorumMemberRecord record, QuorumChange change) {
        if (change.getNode().equals(record.getNode()) && change.getPhase().equals("joining")) {
            return "it is catching up.";
        }
        return switch (record.getState()) {
            case MEMBER ->
                "it is being repaired. Start it if it is down, or read its log. If it cannot return, replace it.";
            case JOINING -> "it has not finished joining. Repeat the command that added it, or remove it.";
            case LEAVING, REMOVED, STATE_UNSPECIFIED, UNRECOGNIZED ->
                "its removal has not finished. Repeat it: omnirelay quorum members remove " + record.getNode()
                        + " --yes";
        };
    }

    static String describe(QuorumChange change) {
        return change.getKind() + " " + change.getNode()
                + (change.getReplaced().isEmpty() ? "" : " for " + change.getReplaced()) + ": " + change.getPhase()
                + (change.getError().isEmpty() ? "" : ": " + Visible.escapeLine(change.getError()));
    }
}
