package io.meshkit.server.leader.leases;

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
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class KeepAliveBatchesTest {
    private static final NodeId LEADER = new NodeId("leader");
    private static final NodeId FROZEN = new NodeId("frozen");
    private static final NodeId FORMER = new NodeId("former");
    private static final long FOREIGN = 666;
    private static final long SILENT = 777;
    private static final long UNREADABLE = 888;

    private final List<List<Long>> sent = new ArrayList<>();
    private final Queue<Runnable> pauses = new ArrayDeque<>();
    private boolean areFrequent = true;
    private final KeepAliveBatches batches =
            new KeepAliveBatches(this::answer, this::slowAmong, Runnable::run, pauses::add, () -> areFrequent);

    private Set<Long> slowAmong(Set<Long> ids) {
        if (ids.contains(UNREADABLE)) {
            throw new IllegalStateException("the store is closed");
        }
        return Set.of(SILENT);
    }

    private CompletableFuture<KeepAliveResponse> answer(NodeId leader, KeepAliveRequest request, long deadlineMs) {
        sent.add(request.getIdsList());
        if (leader.equals(FROZEN) || request.getIdsList().contains(SILENT)) {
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
    void keepAlivesShareACall_thatBeginsAfterTheyArrived() {
        var first = keepAlive(LEADER, 3, 1);
        var second = keepAlive(LEADER, 2, 3);
        assertThat(sent).isEmpty();

        pauses.remove().run();

        assertThat(first).isCompletedWithValue(List.of(3L, 1L));
        assertThat(second).isCompletedWithValue(List.of(2L, 3L));
        assertThat(pauses).isEmpty();
        var later = keepAlive(LEADER, 1);
        assertThat(later).isNotDone();
        pauses.remove().run();
        assertThat(later).isCompletedWithValue(List.of(1L));
        assertThat(sent).containsExactly(List.of(3L, 1L, 2L), List.of(1L));
    }

    @Test
    void rareKeepAlives_doNotWait_evenWhileAnotherIsInFlight() {
        areFrequent = false;

        assertThat(keepAlive(LEADER, SILENT)).isNotDone();
        assertThat(keepAlive(LEADER, 1)).isCompletedWithValue(List.of(1L));
        assertThat(pauses).isEmpty();
    }

    @Test
    void leaseThatWaitsForTheLog_doesNotHoldUpTheOthers() {
        var silent = keepAlive(LEADER, 1, SILENT);
        var punctual = keepAlive(LEADER, 2);
        pauses.remove().run();
        assertThat(silent).isNotDone();
        assertThat(punctual).isCompletedWithValue(List.of(2L));
    }

    @Test
    void unreadableStore_doesNotFailAKeepAlive() {
        var answer = keepAlive(LEADER, UNREADABLE);
        pauses.remove().run();
        assertThat(answer).isCompletedWithValue(List.of(UNREADABLE));
    }

    @Test
    void frozenLeader_doesNotHoldUpCallsToTheNextOne() {
        var stuck = keepAlive(FROZEN, 2);
        var next = keepAlive(LEADER, 3);
        pauses.remove().run();
        assertThat(stuck).isNotDone();
        assertThat(next).isCompletedWithValue(List.of(3L));
    }

    @Test
    void refusalOfOneLease_failsOnlyItsCaller() {
        var foreign = keepAlive(LEADER, FOREIGN);
        var own = keepAlive(LEADER, 2);
        pauses.remove().run();
        assertThat(foreign).isCompletedExceptionally();
        assertThat(own).isCompletedWithValue(List.of(2L));
    }

    @Test
    void lostLeader_failsAllWithoutFurtherCalls() {
        List<CompletableFuture<List<Long>>> both = List.of(keepAlive(FORMER, 2), keepAlive(FORMER, 3));
        pauses.remove().run();
        assertThat(both).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(sent).hasSize(1);
    }

    @Test
    void batch_staysWithinTheLimitOfOneCall() {
        var first = keepAlive(LEADER, LongStream.range(1_000, 1_600).toArray());
        var second = keepAlive(LEADER, LongStream.range(2_000, 2_600).toArray());
        pauses.remove().run();
        assertThat(sent).extracting(List::size).containsExactly(600, 600);
        assertThat(List.of(first, second)).allMatch(answer -> answer.join().size() == 600);
    }
}
