package io.omnirelay.cli.ops.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.meshkit.v1.DiskProblem;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.QuorumMember;
import io.omnirelay.cli.ops.members.QuorumView.NodeStatus;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class QuorumViewTest {

    private static NodeStatus ready(String node, String leader, long term, long committed, String... members) {
        return new NodeStatus(node, true, status(leader, term, committed, true, members), null);
    }

    private static GetQuorumStatusResponse status(
            String leader, long term, long committed, boolean ready, String... members) {
        return GetQuorumStatusResponse.newBuilder()
                .setLeader(leader)
                .setTerm(term)
                .setCommittedIndex(committed)
                .setReady(ready)
                .addAllMembers(Stream.of(members)
                        .map(member -> QuorumMember.newBuilder()
                                .setNode(member.replace("*", ""))
                                .setMembership(member.endsWith("*") ? "listener" : "follower")
                                .build())
                        .toList())
                .build();
    }

    private static NodeStatus silent(String node, boolean named) {
        return new NodeStatus(node, named, null, null);
    }

    private static QuorumView view(NodeStatus... nodes) {
        return new QuorumView(List.of(nodes), Set.of());
    }

    @Test
    void members_areTheLeaders_elseOfWhoCommittedMost() {
        NodeStatus old = ready("node-1", "node-3", 3, 900, "node-1", "node-2", "node-3");
        NodeStatus leader = ready("node-2", "node-2", 4, 20, "node-1", "node-2", "node-4");

        assertThat(view(old, leader).members())
                .extracting(QuorumMember::getNode)
                .containsExactly("node-1", "node-2", "node-4");
        assertThat(view(ready("node-1", "", 4, 7, "a"), ready("node-2", "", 4, 8, "b"))
                        .members())
                .extracting(QuorumMember::getNode)
                .containsExactly("b");
    }

    @Test
    void withMemberStates_marksTheLeaderAndTheMembersThatResponded() {
        String[] members = {"node-1", "node-2", "node-3"};
        QuorumView view = view(
                ready("node-1", "node-2", 4, 20, members),
                ready("node-2", "node-2", 4, 20, members),
                silent("node-3", true));

        assertThat(view.withMemberStates().members())
                .extracting(QuorumMember::getLeader, QuorumMember::getReachable)
                .containsExactly(tuple(false, true), tuple(true, true), tuple(false, false));
    }

    @Test
    void ready_countsCorruptedMembersThatStillVote_ifAnyMemberServes() {
        String[] members = {"node-1", "node-2", "node-3"};
        NodeStatus sound = ready("node-1", "node-1", 4, 20, members);

        assertThat(view(sound, corrupted("node-2", members), silent("node-3", true))
                        .ready())
                .isTrue();
        assertThat(view(silent("node-1", true), corrupted("node-2", members), corrupted("node-3", members))
                        .ready())
                .isFalse();
    }

    private static NodeStatus corrupted(String node, String... members) {
        GetQuorumStatusResponse.Builder status = status("node-1", 4, 20, false, members).toBuilder();
        status.addDiskProblemsBuilder().setNode(node).setKind(DiskProblem.Kind.CORRUPTION);
        return new NodeStatus(node, true, status.build(), null);
    }

    @Test
    void ready_countsTheMembersOfNow() {
        String[] members = {"node-1", "node-2", "node-4"};
        NodeStatus one = ready("node-1", "node-4", 4, 20, members);
        NodeStatus four = new NodeStatus("node-4", false, status("node-4", 4, 20, true, members), null);

        assertThat(view(one, silent("node-2", true), four).ready()).isTrue();
        assertThat(view(one, silent("node-2", true), silent("node-4", false)).ready())
                .isFalse();
    }

    @Test
    void ready_holdsNothingAgainstAnUnnamedMemberThatOnlyThisMachineCannotReach() {
        NodeStatus one = ready("node-1", "node-2", 4, 20, "node-1", "node-2", "node-3");

        assertThat(view(one, silent("node-2", false), silent("node-3", false)).ready())
                .isTrue();
    }

    @Test
    void isServing_needsOnlyOneReadyMember() {
        String[] members = {"node-1", "node-2", "node-3*"};
        NodeStatus notReady = new NodeStatus("node-2", true, status("node-1", 4, 20, false, members), null);

        assertThat(view(ready("node-1", "node-1", 4, 20, members), notReady).isServing())
                .isTrue();
        assertThat(view(silent("node-1", true), notReady).isServing()).isFalse();
    }

    @Test
    void listeners_haveNoVote() {
        NodeStatus one = ready("node-1", "node-1", 4, 20, "node-1", "node-2*");

        QuorumView view = view(one, silent("node-2", true));
        assertThat(view.voters()).isEqualTo(1);
        assertThat(view.ready()).isTrue();
        assertThat(view.allReady()).isFalse();
    }

    @Test
    void withoutAnyAnswer_theNamedOnesCount() {
        QuorumView view = view(silent("node-1", true), silent("node-2", true), silent("node-3", true));

        assertThat(view.voters()).isEqualTo(3);
        assertThat(view.ready()).isFalse();
        assertThat(view.hasMember("node-1")).isFalse();
    }
}
