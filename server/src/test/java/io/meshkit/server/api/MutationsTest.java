package io.meshkit.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;
import com.google.protobuf.Duration;
import com.google.protobuf.Message;
import com.google.protobuf.util.Durations;
import io.grpc.MethodDescriptor;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.Commands;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.access.Grants;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.options.Scope;
import io.meshkit.raft.ApplyListener;
import io.meshkit.server.quorum.disk.DiskGate;
import io.meshkit.server.quorum.proposals.FakeLeader;
import io.meshkit.server.quorum.proposals.LeaderEvents;
import io.meshkit.server.quorum.proposals.LeaderLog;
import io.meshkit.server.quorum.proposals.LeaderProposals;
import io.meshkit.server.quorum.proposals.LeaderRetry;
import io.meshkit.server.quorum.proposals.ReadBarrier;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.Principal;
import io.meshkit.server.runtime.calls.TestHandlers;
import io.meshkit.server.runtime.clock.NodeClock;
import io.meshkit.server.security.access.TestAccess;
import io.meshkit.server.security.admission.TurnQueue;
import io.meshkit.testing.Await;
import io.meshkit.v1.CampaignRequest;
import io.meshkit.v1.CampaignResponse;
import io.meshkit.v1.Credential;
import io.meshkit.v1.ErrorDetail.Applied;
import io.meshkit.v1.LeadershipServiceGrpc;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.OwnershipServiceGrpc;
import io.meshkit.v1.PeerMutationResponse;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.RegisterWorkerRequest;
import io.meshkit.v1.TransactRequest;
import io.meshkit.v1.TransactResponse;
import io.meshkit.v1.TransactionOperation;
import io.meshkit.v1.TransactionServiceGrpc;
import io.meshkit.v1.Worker;
import io.meshkit.v1.WorkerMutationResponse;
import io.omnirelay.transport.WireForm;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MutationsTest {
    private static final Principal TESTER = TestAccess.principal("tester", Scope.SCOPE_OPERATE);
    private static final int QUEUE_RUNNING_MAX = 100;
    private static final Duration TTL = Durations.fromSeconds(10);

    private final FakeReplica replica = new FakeReplica();
    private final FakeLeader leader = new FakeLeader();
    private final DiskGate disk = new DiskGate("node-1", () -> 1_000, new Counter());
    private final LeaderRetry retry = new LeaderRetry(replica, new LeaderEvents(replica), () -> 500);
    private final List<Long> renewed = new ArrayList<>();
    private final AtomicInteger idsMade = new AtomicInteger();
    private final TurnQueue queue = TurnQueue.ofMutations(() -> QUEUE_RUNNING_MAX, () -> 0, new MetricRegistry());
    private final Mutations mutations = new Mutations(
            replica,
            queue,
            new LeaderProposals(replica, leader, retry, new LeaderLog(replica, disk, () -> {})),
            new ReadBarrier(replica, leader, retry),
            () -> "made-" + idsMade.incrementAndGet(),
            2_000,
            new RegistryStateMachine(),
            TestHandlers.of(rpcs -> AccessPreprocessors.addTo(
                    rpcs, new SecureRandom(), () -> List.of("jwt.corp:"), () -> FeatureLevel.NEWEST)),
            TestAccess.denials(),
            (ids, principal) -> renewed.addAll(ids),
            NodeClock.system());
    private final Rpc verb = Rpc.of(PeerServiceGrpc.getRegisterPeerMethod());
    private final ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor();
    private boolean isQueueFull;

    @AfterEach
    void stop() {
        callers.shutdownNow();
    }

    private Message sendTwice(MethodDescriptor<?, ?> rpc, Message request) {
        mutations.write(Rpc.of(rpc), request, TESTER, deadline());
        return WireForm.whole(mutations.write(Rpc.of(rpc), request, TESTER, deadline()));
    }

    private static MutationOptions requestId(String id) {
        return MutationOptions.newBuilder().setRequestId(id).build();
    }

    private static RegisterPeerRequest withLease(RegisterPeerRequest request) {
        return request.toBuilder().setLeaseTtl(TTL).build();
    }

    private PeerMutationResponse register(RegisterPeerRequest request) {
        return (PeerMutationResponse) WireForm.whole(mutations.write(verb, request, TESTER, deadline()));
    }

    /** Only a call that waits in a full queue is meant to reach its deadline. */
    private Deadline deadline() {
        return Deadline.inMs(isQueueFull ? 5_000 : Await.LIMIT.toMillis());
    }

    private Future<PeerMutationResponse> registerAsync(String id) {
        return callers.submit(() -> register(Peers.registration(id)));
    }

    private RegistryException failure(RegisterPeerRequest request) {
        return catchThrowableOfType(RegistryException.class, () -> register(request));
    }

    private List<TurnQueue.Turn> fillTheQueue() {
        isQueueFull = true;
        return Stream.generate(() -> queue.join("other"))
                .limit(QUEUE_RUNNING_MAX)
                .toList();
    }

    private static RegisterPeerRequest registration(String peer, String requestId) {
        return Peers.registration(peer).toBuilder()
                .setOptions(requestId(requestId))
                .build();
    }

    @Test
    void handle_onTheLeader_proposesHere() {
        PeerMutationResponse response = register(Peers.registration("p1"));

        assertThat(response.getPeer().getId()).isEqualTo("p1");
        assertThat(response.getResult().getRevision()).isEqualTo(1);
        assertThat(response.getPeer().getMeta().getUpdatedBy()).isEqualTo("tester");
        assertThat(leader.forwarded).isEmpty();
    }

    @Test
    void handle_whileTheQueueIsFull_isRefusedBeforeAnythingIsProposed() {
        List<TurnQueue.Turn> running = fillTheQueue();

        RegistryException refusal = failure(Peers.registration("p1"));

        assertThat(refusal.code()).isEqualTo(ErrorCode.OVERLOADED);
        assertThat(replica.index()).isZero();
        running.getFirst().close();
        assertThat(register(Peers.registration("p1")).getPeer().getId()).isEqualTo("p1");
        assertThat(register(Peers.registration("p2")).getPeer().getId()).isEqualTo("p2");
    }

    @Test
    void handle_repeatedWhileTheQueueIsFull_getsTheAnswerOfTheLogWithoutUsingIt() {
        register(registration("p1", "first"));
        PeerMutationResponse fromTheLog = register(registration("p1", "first"));
        long index = replica.index();
        var unused = fillTheQueue();

        assertThat(register(registration("p1", "first"))).isEqualTo(fromTheLog);
        assertThat(failure(registration("p2", "first"))).hasMessageContaining("was used for another mutation");

        assertThat(fromTheLog.getResult().getReplayed()).isTrue();
        assertThat(replica.index()).isEqualTo(index);
        assertThat(replica.readIndexCalls).hasValue(2);
    }

    @Test
    void write_displayName_isOmittedUntilAllMembersKnowIt() {
        Credential credential = Credential.newBuilder()
                .setMethod(Caller.JWT_METHOD)
                .setDisplayName("Alice")
                .build();
        Principal alice = new Principal(Grants.globalScope(new Caller("jwt:1", credential), Scope.SCOPE_OPERATE));
        List<String> names = new ArrayList<>();
        replica.listen(new ApplyListener() {
            @Override
            public void onApplied(long index, io.meshkit.domain.Applied applied) {
                applied.entries().stream()
                        .filter(entry -> entry.getActor().equals("jwt:1"))
                        .forEach(entry -> names.add(entry.getActorName()));
            }

            @Override
            public void onStateReplaced(long index) {}
        });

        mutations.write(verb, registration("p1", "before"), alice, deadline());
        replica.raiseToNewestFeatureLevel();
        mutations.write(verb, registration("p2", "after"), alice, deadline());

        assertThat(names).containsExactly("", "Alice");
    }

    @Test
    void handle_retryOfAMutationThatGrantedALease_renewsIt() {
        replica.raiseToNewestFeatureLevel();

        var peer = (PeerMutationResponse)
                sendTwice(PeerServiceGrpc.getRegisterPeerMethod(), withLease(registration("p1", "peer")));
        var worker = (WorkerMutationResponse) sendTwice(
                OwnershipServiceGrpc.getRegisterWorkerMethod(),
                RegisterWorkerRequest.newBuilder()
                        .setOptions(requestId("worker"))
                        .setWorker(Worker.newBuilder().setNamespace("orders").setNodeId("p1"))
                        .setLeaseTtl(TTL)
                        .build());
        var campaign = (CampaignResponse) sendTwice(
                LeadershipServiceGrpc.getCampaignMethod(),
                CampaignRequest.newBuilder()
                        .setOptions(requestId("campaign"))
                        .setScope("x")
                        .setCandidateId("p1")
                        .setTtl(TTL)
                        .build());

        assertThat(renewed)
                .containsExactly(
                        peer.getPeer().getLease().getId(),
                        worker.getWorker().getLease().getId(),
                        campaign.getLeaseId());
    }

    @Test
    void handle_retry_renewsNoLeaseThatAnotherMutationGranted() {
        register(withLease(Peers.registration("p1")));

        var unchanged = (PeerMutationResponse)
                sendTwice(PeerServiceGrpc.getRegisterPeerMethod(), registration("p1", "without-lease"));
        var both = (TransactResponse) sendTwice(
                TransactionServiceGrpc.getTransactMethod(),
                TransactRequest.newBuilder()
                        .setOptions(requestId("both"))
                        .addOperations(TransactionOperation.newBuilder().setRegisterPeer(Peers.registration("p1")))
                        .addOperations(
                                TransactionOperation.newBuilder().setRegisterPeer(withLease(Peers.registration("p2"))))
                        .build());

        assertThat(unchanged.getPeer().hasLease()).isTrue();
        assertThat(renewed)
                .containsExactly(both.getRecords(1).getPeer().getLease().getId());
    }

    @Test
    void handle_requestIdOfAnotherPrincipal_waitsForItsTurn() {
        register(registration("p1", "first"));
        var unused = fillTheQueue();
        Principal other = TestAccess.principal("intruder", Scope.SCOPE_OPERATE);

        RegistryException refusal = catchThrowableOfType(
                RegistryException.class,
                () -> mutations.write(verb, registration("p1", "first"), other, Deadline.inMs(2_000)));

        assertThat(refusal.code()).isEqualTo(ErrorCode.OVERLOADED);
    }

    @Test
    void handle_withoutARequestId_givesItOne() {
        PeerMutationResponse response = register(Peers.registration("p1"));

        assertThat(response.getResult().getRequestId()).isEqualTo("made-1");
    }

    @Test
    void handle_onALeaderWhoseDiskIsLow_isRefused_andNothingIsProposed() {
        disk.updateLocal(10, 0);
        assertThat(failure(Peers.registration("p1")).code()).isEqualTo(ErrorCode.OVERLOADED);
        assertThat(replica.index()).isZero();

        disk.updateLocal(2_000, 0);
        assertThat(register(Peers.registration("p1")).getPeer().getId()).isEqualTo("p1");
    }

    @Test
    void handle_onAFollowerWhoseDiskIsLow_asksTheLeader() throws Exception {
        disk.updateLocal(10, 0);
        replica.elect(Optional.of(FakeReplica.OTHER));
        Future<PeerMutationResponse> response = registerAsync("p1");
        FakeLeader.Forwarded call = leader.forwarded(0);
        call.answer().complete(replica.apply(call.command()));

        assertThat(Await.result(response).getPeer().getId()).isEqualTo("p1");
        assertThat(call.command()).isEqualTo(Commands.withPayloadHash(call.command()));
    }

    @Test
    void handle_onAFollower_forwardsOnceInTheLeadersTerm() throws Exception {
        replica.elect(Optional.of(FakeReplica.OTHER));
        Future<PeerMutationResponse> response = registerAsync("p1");
        FakeLeader.Forwarded call = leader.forwarded(0);
        call.answer().complete(replica.apply(call.command()));

        assertThat(Await.result(response).getResult().getRevision()).isEqualTo(1);
        assertThat(call.leader()).isEqualTo(FakeReplica.OTHER);
        assertThat(call.term()).isEqualTo(2);
        assertThat(leader.forwarded).hasSize(1);
    }

    @Test
    void handle_leaderLostWhileItAnswers_triesAgainUnderTheSameRequestId() throws Exception {
        replica.elect(Optional.of(FakeReplica.OTHER));
        Future<PeerMutationResponse> response = registerAsync("p1");
        FakeLeader.Forwarded lost = leader.forwarded(0);
        // The old leader's entry is committed, but its answer never comes.
        replica.apply(lost.command());
        replica.elect(Optional.of(FakeReplica.SELF));

        PeerMutationResponse answered = Await.result(response);

        assertThat(answered.getResult().getReplayed()).isTrue();
        assertThat(answered.getResult().getRevision()).isEqualTo(1);
        assertThat(StateMeta.revision(replica.snapshot())).isEqualTo(1);
    }

    @Test
    void handle_leadershipLostThenRegained_appliesOnce() {
        replica.proposalFailures.addAll(
                List.of(FakeReplica.failure(ErrorCode.NO_LEADER), FakeReplica.failure(ErrorCode.LEADERSHIP_LOST)));

        assertThat(register(Peers.registration("p1")).getResult().getRevision()).isEqualTo(1);
    }

    @Test
    void handle_noLeaderEver_wasNotApplied() {
        replica.elect(Optional.empty());

        RegistryException failure = failure(Peers.registration("p1"));

        assertThat(failure.code()).isEqualTo(ErrorCode.NO_LEADER);
        assertThat(failure.detail().getApplied()).isEqualTo(Applied.APPLIED_NO);
        assertThat(failure.detail().hasRetryDelay()).isTrue();
    }

    @Test
    void handle_appendedOnceThenNoLeader_mayHaveBeenApplied() throws Exception {
        replica.elect(Optional.of(FakeReplica.OTHER));
        Future<RegistryException> failure = callers.submit(() -> failure(Peers.registration("p1")));
        leader.forwarded(0).answer().completeExceptionally(FakeReplica.failure(ErrorCode.LEADERSHIP_LOST));
        replica.elect(Optional.empty());

        assertThat(Await.result(failure).detail().getApplied()).isEqualTo(Applied.APPLIED_UNKNOWN);
    }

    @Test
    void handle_appendedOnceThenRefused_mayHaveBeenApplied() throws Exception {
        replica.proposalFailures.addAll(
                List.of(FakeReplica.failure(ErrorCode.LEADERSHIP_LOST), FakeReplica.failure(ErrorCode.OVERLOADED)));

        assertThat(failure(Peers.registration("p1")).detail().getApplied()).isEqualTo(Applied.APPLIED_UNKNOWN);
    }

    @Test
    void handle_rejection_isThrownWithItsDetail() {
        register(Peers.registration("p1"));
        RegistryException failure = failure(Peers.registration("p1").toBuilder()
                .setOptions(MutationOptions.newBuilder().setIfMatch("\"99\""))
                .build());

        assertThat(failure.code()).isEqualTo(ErrorCode.REVISION_MISMATCH);
        assertThat(failure.detail().getCurrentRevision()).isEqualTo(1);
    }

    @Test
    void handle_tooLarge_isRefusedBeforeTheLog() {
        RegistryException failure = failure(Peers.registration("p1").toBuilder()
                .setOptions(MutationOptions.newBuilder().setReason("x".repeat(2_001)))
                .build());

        assertThat(failure.code()).isEqualTo(ErrorCode.LIMIT_EXCEEDED);
        assertThat(replica.index()).isZero();
    }

    @Test
    void handle_invalid_isRefusedBeforeTheLog() {
        RegistryException failure = failure(Peers.registration("not a peer id"));

        assertThat(failure.code()).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(replica.index()).isZero();
    }

    @Test
    void handle_dryRun_answersBehindABarrierAndWritesNothing() {
        PeerMutationResponse response = register(Peers.registration("p1").toBuilder()
                .setOptions(MutationOptions.newBuilder().setDryRun(true))
                .build());

        assertThat(response.getResult().getDryRun()).isTrue();
        assertThat(response.getPeer().getId()).isEqualTo("p1");
        assertThat(replica.readIndexCalls).hasValue(1);
        assertThat(replica.index()).isZero();
    }
}
