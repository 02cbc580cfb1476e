package io.meshkit.server.quorum.internode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.internal.v1.ForwardBatchRequest;
import io.meshkit.internal.v1.ForwardBatchRequest.Item;
import io.meshkit.internal.v1.ForwardBatchResponse;
import io.meshkit.internal.v1.NodeServiceGrpc;
import io.meshkit.raft.NodeId;
import io.meshkit.server.runtime.calls.FakeMembers;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The test moves the clock, and everything runs on its thread. */
class ForwardBatchesTest {
    private static final NodeId LEADER = new NodeId("node-2");

    private record Sent(
            NodeId leader,
            ForwardBatchRequest request,
            long timeoutMs,
            CompletableFuture<ForwardBatchResponse> response) {}

    private record Timer(long atMs, Runnable task) {}

    private final List<Sent> sent = new ArrayList<>();
    private final List<Timer> timers = new ArrayList<>();
    private final List<CompletableFuture<CommandOutcome>> outcomes = new ArrayList<>();
    private long nowMs;
    private final ForwardBatches batches = new ForwardBatches(
            FakeMembers.answering(NodeServiceGrpc.getForwardBatchMethod(), (leader, request, timeoutMs) -> {
                sent.add(new Sent(leader, request, timeoutMs, new CompletableFuture<>()));
                return sent.getLast().response();
            }),
            () -> nowMs,
            ms -> task -> timers.add(new Timer(nowMs + ms, task)));

    private void forward(NodeId leader, long term, long deadlineMs, long lingerMs) {
        outcomes.add(batches.forward(leader, Command.getDefaultInstance(), term, deadlineMs, lingerMs));
    }

    private void pass(long ms) {
        nowMs += ms;
        List<Timer> due = timers.stream().filter(timer -> timer.atMs() <= nowMs).toList();
        timers.removeAll(due);
        due.forEach(timer -> timer.task().run());
    }

    @Test
    void commands_shareACall_withTheTimeThatEachHasLeft() {
        forward(LEADER, 1, 5_000, 300);
        pass(99);
        forward(LEADER, 1, 2_000, 300);
        assertThat(sent).isEmpty();

        pass(1);

        assertThat(sent).extracting(Sent::timeoutMs).containsExactly(4_900L);
        assertThat(sent.getFirst().request().getItemsList())
                .extracting(Item::getTimeoutMs, Item::getLingerMs)
                .containsExactly(tuple(4_900L, 200L), tuple(1_999L, 299L));
    }

    @Test
    void commandsThatMayNotLinger_shareACall_withoutWaiting() {
        forward(LEADER, 1, 5_000, 0);
        forward(LEADER, 1, 5_000, 0);

        pass(0);

        assertThat(sent).extracting(each -> each.request().getItemsCount()).containsExactly(2);
    }

    @Test
    void commandWithAShorterLinger_hasTheBatchSentEarlier_andOnlyOnce() {
        forward(LEADER, 1, 5_000, 300);
        forward(LEADER, 1, 5_000, 30);

        pass(10);
        assertThat(sent).hasSize(1);
        forward(LEADER, 1, 5_000, 300);
        pass(90);
        assertThat(sent).hasSize(1);
    }

    @Test
    void fullBatch_isSentAtOnce_andTheNextDoesNotWaitForItsAnswer() {
        for (int i = 0; i <= ForwardBatches.COMMANDS_MAX; i++) {
            forward(LEADER, 1, 5_000, 300);
        }

        pass(0);
        assertThat(sent).hasSize(1);
        pass(100);
        assertThat(sent)
                .extracting(each -> each.request().getItemsCount())
                .containsExactly(ForwardBatches.COMMANDS_MAX, 1);
    }

    @Test
    void commandsForAnotherLeaderOrTerm_getTheirOwnCalls() {
        NodeId next = new NodeId("node-3");
        forward(LEADER, 1, 5_000, 300);
        forward(LEADER, 2, 5_000, 300);
        forward(next, 2, 5_000, 300);

        pass(100);

        assertThat(sent)
                .extracting(Sent::leader, each -> each.request().getTerm())
                .containsExactly(tuple(LEADER, 1L), tuple(LEADER, 2L), tuple(next, 2L));
    }

    @Test
    void commandThatExpiredWhileTheNodeWasFrozen_isGivenNoTime() {
        forward(LEADER, 1, 2_000, 300);
        forward(LEADER, 1, 5_000, 300);

        pass(3_000);

        assertThat(sent.getFirst().request().getItemsList())
                .extracting(Item::getTimeoutMs, Item::getLingerMs)
                .containsExactly(tuple(0L, 0L), tuple(2_000L, 0L));
    }

    @Test
    void failedCall_failsEveryCommand() {
        RegistryException lost = RegistryException.of(ErrorCode.LEADERSHIP_LOST, "the connection broke", "retry");
        forward(LEADER, 1, 5_000, 300);
        forward(LEADER, 1, 5_000, 300);
        pass(100);

        sent.getFirst().response().completeExceptionally(lost);

        assertThat(outcomes).extracting(CompletableFuture::exceptionNow).containsExactly(lost, lost);
    }
}
