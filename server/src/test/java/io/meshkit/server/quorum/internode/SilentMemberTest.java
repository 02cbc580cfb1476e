package io.meshkit.server.quorum.internode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.codahale.metrics.Counter;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.raft.NodeId;
import io.meshkit.server.api.FakeReplica;
import io.meshkit.server.process.Firewall;
import io.meshkit.server.process.QuorumFiles;
import io.meshkit.server.quorum.disk.DiskGate;
import io.meshkit.server.quorum.members.MemberDirectory;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.testing.Slow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Connections to another member that are cut without a reset. */
@Order(10)
@Slow
class SilentMemberTest {
    private static final NodeId SERVER = FakeReplica.SELF;

    /** gRPC's own keep-alive does not notice anything before 10 s have passed. */
    private static final long BEFORE_GRPC_MS = 9_500;

    @TempDir
    Path directory;

    private final FakeReplica replica = new FakeReplica();
    private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
    private final BlockingQueue<NodeId> silent = new LinkedBlockingQueue<>();
    private NodeServer server;
    private Firewall firewall;
    private MemberChannels channels;
    private GrpcPeerRpc calls;

    @BeforeEach
    void start() throws Exception {
        QuorumFiles files = QuorumFiles.create(directory, 2, Map.of());
        QuorumFiles.Member member = files.members().get(0);
        firewall = files.firewall(member, member.nodePort());
        ServerConfig behind = ServerConfig.load(member.config(), Map.of(), List.of());
        Files.createDirectories(behind.dataDirectory());
        server = NodePorts.open(
                behind,
                MemberTls.open(behind, standing(behind)),
                standing(behind),
                replica,
                new DiskGate("node-1", () -> 1_000, new Counter()),
                List.of(),
                executor);
        ServerConfig config = ServerConfig.load(files.members().get(1).config(), Map.of(), List.of());
        channels = MemberChannels.open(new MemberDirectory(config), MemberTls.open(config, standing(config)), executor);
        channels.onSilence(silent::add);
        calls = new GrpcPeerRpc(channels, () -> 0);
        get(calls.currentTerm(SERVER, 20_000));
    }

    private static MemberRevocationCheck standing(ServerConfig config) {
        return new MemberRevocationCheck(config.spiffeId(""));
    }

    @AfterEach
    void stop() throws Exception {
        channels.close();
        firewall.close();
        server.close();
        executor.shutdownNow();
    }

    private static <T> T get(CompletableFuture<T> answer) throws Exception {
        return answer.get(60, TimeUnit.SECONDS);
    }

    @Test
    void callInFlight_ends_andTheNextGetsThroughOnANewConnection() throws Exception {
        firewall.forget();

        ExecutionException failure =
                catchThrowableOfType(ExecutionException.class, () -> get(calls.currentTerm(SERVER, BEFORE_GRPC_MS)));

        assertThat(((RegistryException) failure.getCause()).code())
                .as("not its deadline has ended it")
                .isEqualTo(ErrorCode.LEADERSHIP_LOST);
        assertThat(get(calls.currentTerm(SERVER, 20_000))).isEqualTo(1);
    }

    @Test
    void idleConnection_isNoticed_againAndAgain_untilTheMemberIsHeard() throws Exception {
        firewall.open(false);
        firewall.forget();

        assertThat(silent.poll(60, TimeUnit.SECONDS)).isEqualTo(SERVER);
        assertThat(silent.poll(60, TimeUnit.SECONDS)).isEqualTo(SERVER);

        firewall.open(true);
        assertThat(get(calls.currentTerm(SERVER, 60_000)
                        .exceptionallyCompose(lost -> calls.currentTerm(SERVER, 60_000))))
                .isEqualTo(1);
    }
}
