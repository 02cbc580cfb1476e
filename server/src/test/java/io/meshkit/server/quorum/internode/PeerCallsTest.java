package io.meshkit.server.quorum.internode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.codahale.metrics.Counter;
import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.RequestIds;
import io.meshkit.domain.Commands;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.config.PurgeSteps;
import io.meshkit.internal.v1.ForwardBatchRequest;
import io.meshkit.internal.v1.ForwardBatchResponse;
import io.meshkit.internal.v1.ForwardRequest;
import io.meshkit.internal.v1.NodeServiceGrpc;
import io.meshkit.internal.v1.ReadIndexRequest;
import io.meshkit.internal.v1.ReadIndexResponse;
import io.meshkit.raft.LeaderLossVote;
import io.meshkit.raft.NodeId;
import io.meshkit.server.api.FakeReplica;
import io.meshkit.server.api.Peers;
import io.meshkit.server.process.QuorumFiles;
import io.meshkit.server.quorum.disk.DiskGate;
import io.meshkit.server.quorum.members.MemberDirectory;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.storage.memory.MemoryStore;
import io.meshkit.testing.Await;
import io.meshkit.v1.Binding;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.DeniedAttempt;
import io.meshkit.v1.ErrorDetail.Applied;
import io.meshkit.v1.GetQuorumStatusRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.PatchConfigRequest;
import io.meshkit.v1.RecordCallersRequest;
import io.meshkit.v1.RecordDenialsRequest;
import io.meshkit.v1.RecordTokenUseRequest;
import io.meshkit.v1.SeedAccessRequest;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The real node port of node-1, called by node-2 over real TLS. */
class PeerCallsTest {
    private static final NodeId SERVER = FakeReplica.SELF;

    @TempDir
    Path directory;

    private final FakeReplica replica = new FakeReplica();
    private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
    private QuorumFiles files;
    private MemberChannels channels;
    private GrpcPeerRpc calls;
    private BatchingForwarder forwarder;
    private NodeServer server;
    private final DiskGate disk = new DiskGate("node-1", () -> 1_000, new Counter());

    @BeforeEach
    void start() throws Exception {
        files = QuorumFiles.create(directory, 2, Map.of());
        startServer();
        channels = MemberChannels.open(
                new MemberDirectory(config(1)), MemberTls.open(config(1), standing(config(1))), executor);
        calls = new GrpcPeerRpc(channels, () -> 0);
        forwarder = new BatchingForwarder(channels);
    }

    private ServerConfig config(int index) throws Exception {
        return ServerConfig.load(files.members().get(index).config(), Map.of(), List.of());
    }

    /** @param services replace the node's own services of those names */
    private void startServer(BindableService... services) throws Exception {
        ServerConfig config = config(0);
        Files.createDirectories(config.dataDirectory());
        server = NodePorts.open(
                config,
                MemberTls.open(config, standing(config)),
                standing(config),
                replica,
                disk,
                List.of(services),
                executor);
    }

    @AfterEach
    void stop() {
        channels.close();
        server.close();
        executor.shutdownNow();
    }

    private static <T> T get(CompletableFuture<T> answer) throws Exception {
        return Await.result(answer);
    }

    private static ErrorCode failure(CompletableFuture<?> answer) throws Exception {
        try {
            get(answer);
            throw new AssertionError("no failure");
        } catch (ExecutionException e) {
            return ((RegistryException) e.getCause()).code();
        }
    }

    @Test
    void forward_toTheLeaderInItsTerm_isApplied() throws Exception {
        assertThat(get(forwarder.forward(SERVER, Peers.register("p1"), 1, 5_000, 0))
                        .getRevision())
                .isEqualTo(1);
    }

    @Test
    void forward_inABatch_answersEachCommandOnItsOwn() throws Exception {
        // Only a full batch is sent before the test gives up.
        long lingerMs = 600_000;
        Command notForwardable = Commands.wrapAsSystem(SeedAccessRequest.getDefaultInstance(), "meshkit:upkeep");
        CompletableFuture<CommandOutcome> forbidden = forwarder.forward(SERVER, notForwardable, 1, 10_000, lingerMs);
        CompletableFuture<CommandOutcome> expired = forwarder.forward(SERVER, Peers.register("late"), 1, 0, lingerMs);
        List<CompletableFuture<CommandOutcome>> others = IntStream.range(2, ForwardBatches.COMMANDS_MAX)
                .mapToObj(i -> forwarder.forward(SERVER, Peers.register("p" + i), 1, 10_000, lingerMs))
                .toList();

        assertThat(failure(forbidden)).isEqualTo(ErrorCode.FORBIDDEN);
        assertThat(failure(expired)).isEqualTo(ErrorCode.NO_LEADER);
        for (int i = 0; i < others.size(); i++) {
            assertThat(get(others.get(i)).getRevision()).isEqualTo(i + 1);
        }
        assertThat(replica.lastLingerMs).isPositive();
    }

    @Test
    void forward_whileAnotherIsInFlight_usesABatch() throws Exception {
        CompletableFuture<ForwardRequest> single = new CompletableFuture<>();
        CompletableFuture<ForwardBatchRequest> batch = new CompletableFuture<>();
        server.close();
        startServer(new NodeServiceGrpc.NodeServiceImplBase() {
            @Override
            public void forward(ForwardRequest request, StreamObserver<CommandOutcome> observer) {
                single.complete(request);
            }

            @Override
            public void forwardBatch(ForwardBatchRequest request, StreamObserver<ForwardBatchResponse> observer) {
                batch.complete(request);
            }
        });

        var unusedFirst = forwarder.forward(SERVER, Peers.register("p1"), 1, 10_000, 0);
        var unusedSecond = forwarder.forward(SERVER, Peers.register("p2"), 1, 10_000, 0);

        assertThat(get(single).getCommand().getRegisterPeer().getPeer().getId()).isEqualTo("p1");
        assertThat(get(batch)
                        .getItems(0)
                        .getCommand()
                        .getRegisterPeer()
                        .getPeer()
                        .getId())
                .isEqualTo("p2");
    }

    @Test
    void forward_inABatchOfAnotherTerm_isNotAppended() throws Exception {
        assertThat(failure(forwarder.forward(SERVER, Peers.register("p1"), 7, 5_000, 1)))
                .isEqualTo(ErrorCode.NO_LEADER);
        assertThat(replica.index()).isZero();
    }

    @Test
    void callThatTimesOut_failsWithAPlainMessageAndAHint() {
        CompletableFuture<CommandOutcome> answer = UnaryCalls.call(
                SERVER,
                channels.channelTo(SERVER),
                NodeServiceGrpc.getForwardMethod(),
                ForwardRequest.getDefaultInstance(),
                CallOptions.DEFAULT.withDeadlineAfter(-1, TimeUnit.SECONDS));

        assertThatThrownBy(() -> get(answer)).cause().isInstanceOfSatisfying(RegistryException.class, error -> {
            assertThat(error.code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
            assertThat(error.detail().getApplied()).isEqualTo(Applied.APPLIED_UNKNOWN);
            assertThat(error.detail().getMessage()).isEqualTo("member " + SERVER + " did not answer in time");
            assertThat(error.detail().getHint()).contains("same request id");
        });
    }

    @Test
    void forward_ofWhatAMemberRefused_isApplied_andNothingElseOfTheSystem() throws Exception {
        Command denied = Commands.wrapAsSystem(
                RecordDenialsRequest.newBuilder()
                        .addAttempts(DeniedAttempt.newBuilder().setActor("bob").setCount(1))
                        .build(),
                "meshkit:denials");
        assertThat(get(forwarder.forward(SERVER, Commands.withRequestId(denied, "d-1"), 1, 5_000, 0))
                        .getRevision())
                .isEqualTo(1);
        Command seed = Commands.wrapAsSystem(
                SeedAccessRequest.newBuilder()
                        .addBindings(
                                Binding.newBuilder().setPrincipal("mallory").setRole("mesh.admin"))
                        .build(),
                "meshkit:upkeep");
        assertThat(failure(forwarder.forward(SERVER, Commands.withRequestId(seed, "s-1"), 1, 5_000, 0)))
                .isEqualTo(ErrorCode.FORBIDDEN);
    }

    @Test
    void forward_ofSeenCallersAndOfLogPadding_isApplied() throws Exception {
        replica.raiseToNewestFeatureLevel();
        for (Message request : List.of(RecordCallersRequest.getDefaultInstance(), PurgeSteps.padding(8))) {
            Command command =
                    Commands.withRequestId(Commands.wrapAsSystem(request, "meshkit:node"), RequestIds.next("test"));

            assertThat(get(forwarder.forward(SERVER, command, 1, 5_000, 0)).hasResponse())
                    .isTrue();
        }
    }

    @Test
    void forward_ofTheLastUseOfTokens_isApplied() throws Exception {
        replica.raiseToNewestFeatureLevel();
        Command used = Commands.wrapAsSystem(
                RecordTokenUseRequest.newBuilder()
                        .addUses(RecordTokenUseRequest.TokenUse.newBuilder().setTokenId("t-1"))
                        .build(),
                "meshkit:tokens");
        assertThat(get(forwarder.forward(SERVER, Commands.withRequestId(used, "u-1"), 1, 5_000, 0))
                        .hasResponse())
                .isTrue();
    }

    @Test
    void forward_inAnotherTermOrToAFollower_isNotAppended() throws Exception {
        assertThat(failure(forwarder.forward(SERVER, Peers.register("p1"), 7, 5_000, 0)))
                .isEqualTo(ErrorCode.NO_LEADER);
        replica.elect(Optional.of(FakeReplica.OTHER));
        assertThat(failure(forwarder.forward(SERVER, Peers.register("p1"), 2, 5_000, 0)))
                .isEqualTo(ErrorCode.NO_LEADER);
        assertThat(replica.index()).isZero();
    }

    @Test
    void call_fromAContextThatEnds_isAnsweredAllTheSame() throws Exception {
        Context.CancellableContext ended = Context.current().withCancellation();
        ended.cancel(null);

        CompletableFuture<Long> answer = ended.call(() -> channels.call(
                        SERVER,
                        NodeServiceGrpc.getReadIndexMethod(),
                        ReadIndexRequest.newBuilder().setTerm(1).build(),
                        5_000)
                .thenApply(ReadIndexResponse::getLogIndex));

        assertThat(get(answer)).isZero();
    }

    @Test
    void currentTermAndStatus_areTheMembers() throws Exception {
        assertThat(get(calls.currentTerm(SERVER, 5_000))).isEqualTo(1);
        assertThat(get(channels.call(
                                SERVER,
                                NodeServiceGrpc.getStatusMethod(),
                                GetQuorumStatusRequest.getDefaultInstance(),
                                5_000))
                        .getNode())
                .isEqualTo(SERVER.value());
    }

    @Test
    void leaderLoss_isAnsweredByTheMember() throws Exception {
        NodeId leader = new NodeId("node-3");
        replica.losses = (suspect, term) -> new LeaderLossVote(suspect.equals(leader) && term == 4, 3, 17);

        assertThat(get(calls.requestLeaderLossVote(SERVER, leader, 4, 5_000)))
                .isEqualTo(new LeaderLossVote(true, 3, 17));
        assertThat(get(calls.requestLeaderLossVote(SERVER, leader, 5, 5_000)).leaderDead())
                .isFalse();
    }

    @Test
    void call_whileTheMemberIsAway_failsAndSucceedsAfterItsReturn() throws Exception {
        get(calls.currentTerm(SERVER, 5_000));
        server.close();
        ErrorCode away = failure(calls.currentTerm(SERVER, 5_000));
        startServer();
        long returned = System.nanoTime();
        boolean answered = false;
        while (!answered && System.nanoTime() - returned < TimeUnit.SECONDS.toNanos(30)) {
            answered = calls.currentTerm(SERVER, 1_000)
                    .handle((term, e) -> e == null)
                    .join();
        }

        assertThat(away.retryable()).as("%s", away).isTrue();
        assertThat(answered).isTrue();
    }

    @Test
    void fetchCheckpoint_isTheMembersState() throws Exception {
        replica.apply(Peers.register("p1"));
        Path into = Files.createDirectory(directory.resolve("fetched"));

        calls.fetchCheckpoint(SERVER, into);

        try (MemoryStore fetched = MemoryStore.restore(into, RegistryStateMachine.TABLES)) {
            assertThat(StateMeta.revision(fetched)).isEqualTo(1);
        }
        assertThat(config(0).dataDirectory().resolve("sending")).isEmptyDirectory();
    }

    @Test
    void fetchCheckpoint_givenUpHere_endsThere_andTheNextIsServed() throws Exception {
        // More than is on its way at a time.
        for (int i = 0; i < 20; i++) {
            replica.apply(document("large." + i, "x".repeat(200_000)));
        }
        Path into = Files.createDirectory(directory.resolve("fetched"));
        Path inTheWay = Files.createFile(into.resolve(checkpointFile()));
        assertThatThrownBy(() -> calls.fetchCheckpoint(SERVER, into)).isInstanceOf(FileAlreadyExistsException.class);

        assertThat(inTheWay).doesNotExist();
        Await.every(20)
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> calls.fetchCheckpoint(SERVER, into));
        assertThat(into).isNotEmptyDirectory();
    }

    private static Command document(String name, String text) {
        Value value = Value.newBuilder().setStringValue(text).build();
        return Command.newBuilder()
                .setPrincipal("tester")
                .setPatchConfig(PatchConfigRequest.newBuilder()
                        .setOptions(MutationOptions.newBuilder().setRequestId(name))
                        .setName(name)
                        .setPatch(Struct.newBuilder().putFields("text", value)))
                .build();
    }

    private String checkpointFile() throws IOException {
        Path sample = directory.resolve("sample");
        replica.checkpoint(sample);
        try (Stream<Path> files = Files.list(sample)) {
            return files.findFirst().orElseThrow().getFileName().toString();
        }
    }

    @Test
    void fetchCheckpoint_memberAway_isAnIoException() throws Exception {
        server.close();
        Path into = Files.createDirectory(directory.resolve("fetched"));

        assertThatThrownBy(() -> calls.fetchCheckpoint(SERVER, into)).isInstanceOf(IOException.class);
    }

    private static MemberRevocationCheck standing(ServerConfig config) {
        return new MemberRevocationCheck(config.spiffeId(""));
    }
}
