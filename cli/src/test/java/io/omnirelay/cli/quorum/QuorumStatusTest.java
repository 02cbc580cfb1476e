package io.omnirelay.cli.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.ClientContext;
import io.meshkit.client.Endpoint;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.ListQuorumMembersResponse;
import io.meshkit.v1.QuorumMember;
import io.meshkit.v1.QuorumMemberRecord;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.FakeRegistry;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The members were node-1 and node-3; now they are node-1 and node-4. One server answers for all who answer. */
class QuorumStatusTest {
    @TempDir
    Path directory;

    private FakeRegistry registry;
    private Endpoint node1;
    private int closedPort;
    private Path context;
    private Cli cli;

    @BeforeEach
    void quorum() throws IOException {
        registry = new FakeRegistry(directory);
        ClientContext known = ClientContext.load(registry.context());
        node1 = known.endpoints().get(0);
        try (ServerSocket free = new ServerSocket(0)) {
            closedPort = free.getLocalPort();
        }
        ClientContext old = new ClientContext(
                "test",
                "test",
                List.of(node1, new Endpoint("node-3", "127.0.0.1", 0, closedPort)),
                known.ca(),
                null,
                null,
                null);
        context = Files.writeString(directory.resolve("old.yaml"), old.toYaml(directory));
        cli = new Cli(directory.resolve("state"));
        answer(node1.grpcPort());
        registry.on("ListQuorumMembers", q -> history(QuorumMemberRecord.State.REMOVED));
    }

    @AfterEach
    void close() throws InterruptedException {
        registry.close();
    }

    private void answer(int portOfNode4) {
        registry.on(
                "GetQuorumStatus",
                q -> GetQuorumStatusResponse.newBuilder()
                        .setReady(true)
                        .setRole("leader")
                        .setLeader("node-1")
                        .setTrouble("it lags: omnirelay quorum snapshot helps")
                        .addMembers(member("node-1", node1.grpcPort()))
                        .addMembers(member("node-4", portOfNode4))
                        .build());
    }

    private static QuorumMember member(String node, int port) {
        return QuorumMember.newBuilder()
                .setNode(node)
                .setMembership("follower")
                .setGrpcAddress("127.0.0.1:" + port)
                .build();
    }

    private static ListQuorumMembersResponse history(QuorumMemberRecord.State state) {
        return ListQuorumMembersResponse.newBuilder()
                .addHistory(QuorumMemberRecord.newBuilder().setNode("node-3").setState(state))
                .build();
    }

    private Cli.Result status(String... options) {
        String[] args = {"quorum", "status", "--transport", "grpc", "--context", context.toString()};
        return cli.run(java.util.stream.Stream.of(args, options)
                .flatMap(java.util.Arrays::stream)
                .toArray(String[]::new));
    }

    private static List<String> rows(Cli.Result table) {
        return table.out()
                .lines()
                .filter(line -> line.matches("node-\\d  .*"))
                .map(line -> line.replaceAll("^(\\S+) +(not ready|\\S+).*", "$1 $2"))
                .toList();
    }

    @Test
    void firstCallThatTimesOut_isRepeated_unlessTheUserHasSetTheTimeout() {
        timeOutOnce();
        Cli.Result timedOut = status("--timeout", "60s");
        assertThat(timedOut.exitCode()).isEqualTo(9);
        assertThat(timedOut.out()).contains("it may be starting or frozen");

        timeOutOnce();
        assertThat(status().exitCode()).isZero();
    }

    private void timeOutOnce() {
        registry.on("GetQuorumStatus", q -> {
            answer(node1.grpcPort());
            throw RegistryException.of(ErrorCode.DEADLINE_EXCEEDED, "no answer in time", "");
        });
    }

    @Test
    void showsTheMembersOfNow() {
        Cli.Result status = status();

        assertThat(status.exitCode()).isZero();
        assertThat(rows(status)).containsExactly("node-1 ready", "node-4 ready");
        assertThat(status.out())
                .contains(context + " still lists node-3")
                .contains(context
                        + " does not list node-4 yet: {node: node-4, host: 127.0.0.1, httpsPort: 0, grpcPort: ");
    }

    @Test
    void showsWhatANodeSaysIsWrongWithIt() {
        assertThat(status().out()).contains("node-1: it lags: omnirelay quorum snapshot helps\n");
        assertThat(status("--json").out()).contains("\"trouble\": \"it lags: omnirelay quorum snapshot helps\"");
    }

    @Test
    void aNewMemberThatIsDown_isShownWithWhatHelps() {
        answer(closedPort);

        Cli.Result status = status();
        assertThat(rows(status)).containsExactly("node-1 ready", "node-4 down");
        assertThat(status.out()).contains("connection refused\n", "omnirelay server run --config FILE\n");
        assertThat(status("--json").out())
                .contains("\"up\": false", "\"hint\": \"Start the node on its own host or from its own directory");
    }

    @Test
    void aMemberThatIsOutOnlyForNow_staysInTheTable() {
        registry.on("ListQuorumMembers", q -> history(QuorumMemberRecord.State.LEAVING));

        assertThat(rows(status())).containsExactly("node-1 ready", "node-3 down", "node-4 ready");
    }

    @Test
    void node_thatIsNoMember_isRefused() {
        assertThat(rows(status("--node", "node-4"))).containsExactly("node-4 ready");
        Cli.Result refused = status("--node", "node-3");
        assertThat(refused.exitCode()).isEqualTo(2);
        assertThat(refused.err()).contains("node-3 is not a member", "one of node-1, node-4.");
    }
}
