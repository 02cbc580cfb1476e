package io.meshkit.server.leases;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.raft.NodeId;
import io.meshkit.v1.KeepAliveRequest;
import io.meshkit.v1.KeepAliveResponse;
import io.meshkit.v1.LeaseStatus;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class KeepAliveBatchesTest {
    private static final NodeId LEADER = new NodeId("leader");
    private static final NodeId FROZEN = new NodeId("frozen");
    private static final NodeId FORMER = new NodeId("former");
    private static final long FOREIGN = 666;

    private final List<List<Long>> sent = new ArrayList<>();
    private final Queue<Runnable> pauses = new ArrayDeque<>();
    private final KeepAliveBatches batches = new KeepAliveBatches(this::answer, Runnable::run, pauses::add);

    private CompletableFuture<KeepAliveResponse> answer(NodeId leader, KeepAliveRequest request, long deadlineMs) {
        sent.add(request.getIdsList());
        if (leader.equals(FROZEN)) {
            return new CompletableFuture<>();
        }
        if (leader.equals(FORMER)) {
            throw RegistryException.of(ErrorCode.NO_LEADER, "another node leads", "");
        }
        if (request.getIdsList().contains(FOREIGN)) {
            throw RegistryException.of(ErrorCode.PRECONDITION_FAILED, "another region holds the lease", "");
        }
        KeepAliveResponse.Builder response = KeepAliveResponse.newBuilder();
        request.getIdsList()
                .forEach(id -> response.addLeases(LeaseStatus.newBuilder().setId(id)));
        return CompletableFuture.completedFuture(response.build());
    }

    private CompletableFuture<List<Long>> keepAlive(NodeId leader, long... ids) {
        KeepAliveRequest request = KeepAliveRequest.newBuilder()
                .addAllIds(LongStream.of(ids).boxed().toList())
                .build();
        return batches.keepAlive(leader, request, 1_000)
                .thenApply(response -> response.getLeasesList().stream()
                        .map(LeaseStatus::getId)
                        .toList());
    }

    @Test
    void firstGoesAtOnce_andTheNextShareACallThatBeginsAfterTheyArrived() {
        assertThat(keepAlive(LEADER, 1)).isCompletedWithValue(List.of(1L));
        var second = keepAlive(LEADER, 3, 1);
        var third = keepAlive(LEADER, 2, 3);
        assertThat(second).isNotDone();

        pauses.remove().run();

        assertThat(sent).containsExactly(List.of(1L), List.of(3L, 1L, 2L));
        assertThat(second).isCompletedWithValue(List.of(3L, 1L));
        assertThat(third).isCompletedWithValue(List.of(2L, 3L));
        pauses.remove().run();
        assertThat(pauses).isEmpty();
        assertThat(keepAlive(LEADER, 4)).isCompleted();
    }

    @Test
    void frozenLeader_doesNotHoldUpCallsToTheNextOne() {
        var unused = keepAlive(FROZEN, 1);
        var stuck = keepAlive(FROZEN, 2);
        var next = keepAlive(LEADER, 3);
        pauses.remove().run();
        assertThat(stuck).isNotDone();
        assertThat(next).isCompletedWithValue(List.of(3L));
    }

    @Test
    void refusalOfOneLease_failsOnlyItsCaller() {
        var unused = keepAlive(LEADER, 1);
        var foreign = keepAlive(LEADER, FOREIGN);
        var own = keepAlive(LEADER, 2);
        pauses.remove().run();
        assertThat(foreign).isCompletedExceptionally();
        assertThat(own).isCompletedWithValue(List.of(2L));
    }

    @Test
    void lostLeader_failsAllWithoutFurtherCalls() {
        var unused = keepAlive(LEADER, 1);
        List<CompletableFuture<List<Long>>> both = List.of(keepAlive(FORMER, 2), keepAlive(FORMER, 3));
        pauses.remove().run();
        assertThat(both).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(sent).hasSize(2);
    }

    @Test
    void batch_staysWithinTheLimitOfOneCall() {
        var unused = keepAlive(LEADER, 1);
        var first = keepAlive(LEADER, LongStream.range(1_000, 1_600).toArray());
        var second = keepAlive(LEADER, LongStream.range(2_000, 2_600).toArray());
        pauses.remove().run();
        assertThat(sent).extracting(List::size).containsExactly(1, 600, 600);
        assertThat(List.of(first, second)).allMatch(answer -> answer.join().size() == 600);
    }
}
