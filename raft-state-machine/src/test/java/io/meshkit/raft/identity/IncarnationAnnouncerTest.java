package io.meshkit.raft.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.raft.GreetingReply;
import io.meshkit.raft.Incarnations;
import io.meshkit.raft.LeaderLossVote;
import io.meshkit.raft.Member;
import io.meshkit.raft.Membership;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.PeerRpc;
import io.meshkit.raft.ratis.TestQuorum;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class IncarnationAnnouncerTest {
    private static final NodeId SELF = TestQuorum.node(1);
    private static final NodeId QUICK = TestQuorum.node(2);
    private static final NodeId SLOW = TestQuorum.node(3);

    private final CompletableFuture<GreetingReply> slowReply = new CompletableFuture<>();
    private final VoteGate gate = new VoteGate(SELF, false, () -> 0);

    @Test
    void gate_staysClosedUntilTheSlowerMemberHasAnsweredOrFailed() {
        Membership members = new Membership(
                Stream.of(SELF, QUICK, SLOW)
                        .map(id -> Member.voter(id, id.value(), 1))
                        .toList(),
                false,
                0);
        gate.attach(() -> List.of(Set.of(SELF, QUICK, SLOW)));
        PeerRpc peers = new Replies(
                Map.of(QUICK, CompletableFuture.completedFuture(GreetingReply.NO_OBJECTION), SLOW, slowReply));

        new IncarnationAnnouncer(
                        SELF,
                        Incarnations.none(0).next(1),
                        gate,
                        peers,
                        () -> members,
                        (by, entry) -> {},
                        (by, why) -> {})
                .sweep(0);

        assertThat(gate.isOpen()).isFalse();
        slowReply.completeExceptionally(new IOException("no answer"));
        assertThat(gate.isOpen()).isTrue();
    }

    private record Replies(Map<NodeId, CompletableFuture<GreetingReply>> replies) implements PeerRpc {
        @Override
        public CompletableFuture<GreetingReply> greet(NodeId member, Incarnations starts, long timeoutMs) {
            return replies.get(member);
        }

        @Override
        public CompletableFuture<Long> currentTerm(NodeId member, long timeoutMs) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<LeaderLossVote> leaderLoss(NodeId member, NodeId leader, long term, long timeoutMs) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void fetchCheckpoint(NodeId member, Path directory) {
            throw new UnsupportedOperationException();
        }
    }
}
