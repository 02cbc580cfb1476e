package io.meshkit.raft.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.raft.Acknowledgement;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class IncarnationAnnouncerTest {
    private static final NodeId SELF = TestQuorum.node(1);
    private static final NodeId QUICK = TestQuorum.node(2);
    private static final NodeId SLOW = TestQuorum.node(3);
    private static final CompletableFuture<GreetingReply> ACCEPTS =
            CompletableFuture.completedFuture(GreetingReply.NO_OBJECTION);

    private final CompletableFuture<GreetingReply> slowReply = new CompletableFuture<>();
    private long nowNanos;
    private final VoteGate gate = new VoteGate(SELF, false, () -> nowNanos);

    private IncarnationAnnouncer announcer(Map<NodeId, CompletableFuture<GreetingReply>> replies) {
        Membership members = new Membership(
                Stream.of(SELF, QUICK, SLOW)
                        .map(id -> Member.voter(id, id.value(), 1))
                        .toList(),
                false,
                0);
        gate.setVotersSupplier(() -> List.of(Set.of(SELF, QUICK, SLOW)));
        return new IncarnationAnnouncer(
                SELF,
                Incarnations.empty(0).withStart(1),
                gate,
                new Replies(replies),
                () -> members,
                (by, entry) -> {},
                (by, why) -> gate.markStale(false));
    }

    @Test
    void objectionOfAMemberThatWasDownWhenTheGateOpened_isIgnored() {
        Map<NodeId, CompletableFuture<GreetingReply>> replies = new HashMap<>(Map.of(QUICK, ACCEPTS, SLOW, slowReply));
        IncarnationAnnouncer announcer = announcer(replies);
        announcer.sweep(nowNanos);
        nowNanos = TimeUnit.MILLISECONDS.toNanos(50);
        slowReply.completeExceptionally(new IOException("connection refused"));

        replies.put(
                SLOW,
                CompletableFuture.completedFuture(
                        new GreetingReply(Optional.of("an old copy"), Acknowledgement.NONE, Optional.empty())));
        nowNanos = TimeUnit.SECONDS.toNanos(5);
        announcer.sweep(nowNanos);

        assertThat(gate.isOpen()).isTrue();
    }

    @Test
    void gate_staysClosedUntilTheSlowerMemberHasAnsweredOrFailed() {
        announcer(Map.of(QUICK, ACCEPTS, SLOW, slowReply)).sweep(0);
        assertThat(gate.isOpen()).isFalse();
        slowReply.completeExceptionally(new IOException("no answer"));
        assertThat(gate.isOpen()).isTrue();
    }

    @Test
    void refusal_isReportedUntilThatMemberAccepts_andOtherFailuresAreNot() {
        Map<NodeId, CompletableFuture<GreetingReply>> replies = new HashMap<>(Map.of(QUICK, ACCEPTS, SLOW, slowReply));
        IncarnationAnnouncer announcer = announcer(replies);
        announcer.sweep(0);
        slowReply.completeExceptionally(RegistryException.of(ErrorCode.NO_LEADER, "connection refused", "retry"));
        assertThat(announcer.refusal()).isEmpty();

        RegistryException refused = RegistryException.of(ErrorCode.FORBIDDEN, "a former member", "Stop it.");
        replies.put(SLOW, CompletableFuture.failedFuture(refused));
        announcer.sweep(TimeUnit.SECONDS.toNanos(5));
        assertThat(announcer.refusal()).contains("a former member. Stop it.");

        replies.put(SLOW, ACCEPTS);
        announcer.sweep(TimeUnit.SECONDS.toNanos(10));
        assertThat(announcer.refusal()).isEmpty();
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
        public CompletableFuture<LeaderLossVote> requestLeaderLossVote(
                NodeId member, NodeId leader, long term, long timeoutMs) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void fetchCheckpoint(NodeId member, Path directory) {
            throw new UnsupportedOperationException();
        }
    }
}
