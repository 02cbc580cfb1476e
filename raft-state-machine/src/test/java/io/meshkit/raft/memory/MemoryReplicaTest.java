package io.meshkit.raft.memory;

import static io.meshkit.raft.Failures.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.api.ErrorCode;
import io.meshkit.domain.Applied;
import io.meshkit.domain.Commands;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.StateReset;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.raft.ApplyListener;
import io.meshkit.raft.Member;
import io.meshkit.raft.Membership;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.RaftLimits;
import io.meshkit.raft.ReplicatedRegistry;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.storage.memory.MemoryStore;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.Credential;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.RegisterPeerRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The only member of a quorum, over the real state machine. */
class MemoryReplicaTest {
    private static final long DEADLINE_MS = 60_000;

    private final MemoryStore store = MemoryStore.create(RegistryStateMachine.TABLES);
    private final AtomicLong clockMs = new AtomicLong(1_000_000);
    private final List<Long> heard = new CopyOnWriteArrayList<>();
    private final List<String> fatals = new CopyOnWriteArrayList<>();
    private MemoryReplica replica = start();

    private MemoryReplica start() {
        return new MemoryReplica(
                Member.voter(new NodeId("memory"), "127.0.0.1", 1),
                RaftLimits.defaults(),
                store,
                () -> new ReplicatedRegistry(new RegistryStateMachine()),
                new ApplyListener() {
                    @Override
                    public void onApplied(long index, Applied applied) {
                        applied.entries().forEach(entry -> heard.add(entry.getRevision()));
                    }

                    @Override
                    public void onStateReplaced(long index) {
                        heard.add(-1L);
                    }
                },
                (message, cause) -> fatals.add(message + ": " + cause),
                clockMs::get);
    }

    @AfterEach
    void stop() {
        replica.close();
        store.close();
        assertThat(fatals).isEmpty();
    }

    private CompletableFuture<CommandOutcome> register(String id, String requestId) {
        return replica.propose(
                Commands.wrap(
                        RegisterPeerRequest.newBuilder()
                                .setOptions(MutationOptions.newBuilder().setRequestId(requestId))
                                .setPeer(Peer.newBuilder().setId(id).setRole("role-" + requestId))
                                .build(),
                        new Caller("test", Credential.getDefaultInstance())),
                DEADLINE_MS);
    }

    private static CommandOutcome of(CompletableFuture<CommandOutcome> outcome) throws Exception {
        return outcome.get(DEADLINE_MS, TimeUnit.MILLISECONDS);
    }

    private long revision() {
        try (StoreSnapshot view = replica.snapshot()) {
            return StateMeta.revision(view);
        }
    }

    @Test
    void mutation_isAppliedAndHeardOfBeforeItIsAnswered() throws Exception {
        assertThat(of(register("a", "r-1")).hasRejection()).isFalse();
        assertThat(revision()).isEqualTo(1);
        assertThat(heard).containsExactly(1L);
        long index = replica.readIndex(DEADLINE_MS).get();
        assertThat(replica.awaitApplied(index, DEADLINE_MS)).isCompleted();
        assertThat(replica.status().leaderReady()).isTrue();
    }

    @Test
    void rulesAreThoseOfTheDomain() throws Exception {
        of(register("a", "r-1"));
        assertThat(of(register("a", "r-1")).hasRejection()).as("a retry").isFalse();
        assertThat(of(register("a", "r-2")).getRejection().getCode()).isEqualTo(ErrorCode.ALREADY_EXISTS.name());
        assertThat(revision()).isEqualTo(1);
    }

    @Test
    void concurrentMutations_allGetTheirOwnOutcome() throws Exception {
        List<CompletableFuture<CommandOutcome>> outcomes = new ArrayList<>();
        List<Thread> callers = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            int each = i;
            CompletableFuture<CommandOutcome> outcome = new CompletableFuture<>();
            outcomes.add(outcome);
            callers.add(Thread.startVirtualThread(() ->
                    register("p-" + each % 100, "r-" + each).whenComplete((done, failure) -> outcome.complete(done))));
        }
        int rejected = 0;
        for (CompletableFuture<CommandOutcome> outcome : outcomes) {
            rejected += of(outcome).hasRejection() ? 1 : 0;
        }
        assertThat(rejected).isEqualTo(100);
        assertThat(revision()).isEqualTo(100);
    }

    @Test
    void revisionThatDoesNotCome_isWaitedForUntilTheDeadline() throws Exception {
        CompletableFuture<Void> comes = replica.awaitRevision(1, DEADLINE_MS);
        assertThat(comes).isNotDone();
        of(register("a", "r-1"));
        comes.get(DEADLINE_MS, TimeUnit.MILLISECONDS);
        assertThat(failureOf(replica.awaitRevision(2, 50)).code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
    }

    @Test
    void anotherReplica_goesOnWithTheStoreInALaterTerm() throws Exception {
        of(register("a", "r-1"));
        long term = replica.currentTerm();
        replica.close();
        assertThat(failureOf(register("b", "r-2")).code()).isEqualTo(ErrorCode.NO_LEADER);
        replica = start();
        assertThat(replica.currentTerm()).isGreaterThan(term);
        of(register("b", "r-2"));
        assertThat(revision()).isEqualTo(2);
    }

    @Test
    void membersAndLeader_stayAsTheyAre() {
        Membership members = replica.membership();
        assertThat(failureOf(replica.changeMembers(members, members.members())).code())
                .isEqualTo(ErrorCode.PRECONDITION_FAILED);
        assertThat(failureOf(replica.transferLeadership(new NodeId("other"), DEADLINE_MS))
                        .code())
                .isEqualTo(ErrorCode.PRECONDITION_FAILED);
    }

    @Test
    void reset_bringsTheEarlierStateBackUnderANewRevision() throws Exception {
        of(register("kept", "r-1"));
        clockMs.addAndGet(1_000);
        try (StoreSnapshot earlier = replica.snapshot()) {
            of(register("gone", "r-2"));
            of(register("gone-too", "r-3"));
            long before = revision();
            replica.replace(now -> StateReset.resetTo(earlier, now));
            assertThat(revision()).isEqualTo(before + 1);
        }
        assertThat(heard).endsWith(-1L);
        try (StoreSnapshot view = replica.snapshot()) {
            assertThat(StateMeta.oldestRetainedRevision(view))
                    .as("nothing of the past is left")
                    .isEqualTo(revision() + 1);
            assertThat(StateMeta.counts(view)).hasSize(1).allMatch(count -> count.getRecords() == 1);
        }
        assertThat(of(register("kept", "r-4")).hasRejection()).isTrue();
        assertThat(of(register("gone", "r-2")).hasRejection())
                .as("its request id is forgotten, too")
                .isFalse();
    }

    @Test
    void closedStore_isReadByNobody() {
        replica.close();
        store.close();
        assertThatThrownBy(replica::snapshot).isInstanceOf(IllegalStateException.class);
    }
}
