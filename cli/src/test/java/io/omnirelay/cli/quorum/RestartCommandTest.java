package io.omnirelay.cli.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.client.ClientContext;
import io.meshkit.client.Endpoint;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.QuorumMember;
import io.meshkit.v1.TransferLeadershipResponse;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.FakeRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code quorum restart} of three members on other hosts, of which node-1 leads. */
class RestartCommandTest {
    private static final long DAY_SECONDS = 86_400;

    @TempDir
    Path directory;

    private final Map<String, FakeRegistry> members = new TreeMap<>();
    private final Map<String, Endpoint> endpoints = new TreeMap<>();
    private final Set<String> sick = ConcurrentHashMap.newKeySet();
    private volatile String leader = "node-1";
    private Path context;
    private Path restarted;

    @BeforeEach
    void start() throws IOException {
        restarted = Files.createFile(directory.resolve("restarted"));
        StringBuilder trusted = new StringBuilder();
        for (String node : List.of("node-1", "node-2", "node-3")) {
            Path files = Files.createDirectory(directory.resolve(node));
            FakeRegistry member = new FakeRegistry(files);
            int port =
                    ClientContext.load(member.context()).endpoints().getFirst().grpcPort();
            endpoints.put(node, new Endpoint(node, "127.0.0.1", 0, port));
            trusted.append(Files.readString(files.resolve("ca.pem")));
            member.on("GetQuorumStatus", request -> status(node));
            member.on("TransferLeadership", request -> handOver());
            members.put(node, member);
        }
        Path ca = Files.writeString(directory.resolve("ca.pem"), trusted);
        ClientContext written =
                new ClientContext("test", "test", List.copyOf(endpoints.values()), ca, null, null, null);
        context = Files.writeString(directory.resolve("client.yaml"), written.toYaml(directory));
    }

    @AfterEach
    void close() throws InterruptedException {
        for (FakeRegistry member : members.values()) {
            member.close();
        }
    }

    private Message status(String node) {
        GetQuorumStatusResponse.Builder status = GetQuorumStatusResponse.newBuilder()
                .setNode(node)
                .setReady(!sick.contains(node))
                .setLeader(leader)
                .setFeatureLevel(FeatureLevel.OLDEST_SERVED)
                .setFeatureLevelMax(FeatureLevel.NEWEST);
        status.getUptimeBuilder().setSeconds(restarted().contains(node + " on 127.0.0.1") ? 0 : DAY_SECONDS);
        endpoints
                .values()
                .forEach(endpoint -> status.addMembers(QuorumMember.newBuilder()
                        .setNode(endpoint.node())
                        .setGrpcAddress("127.0.0.1:" + endpoint.grpcPort())
                        .setRaftAddress("127.0.0.1:1")));
        return status.build();
    }

    private Message handOver() {
        leader = "node-3";
        return TransferLeadershipResponse.newBuilder().setLeader(leader).build();
    }

    /** What the command has written, in its order. */
    private List<String> restarted() {
        try {
            return Files.readAllLines(restarted);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Cli.Result run(String command, String... options) {
        List<String> args = new ArrayList<>(
                List.of("quorum", command, "--transport", "grpc", "--context", context.toString(), "--wait", "1"));
        args.addAll(List.of(options));
        return new Cli(directory.resolve("state")).run(args.toArray(String[]::new));
    }

    private String script() {
        return "echo \"$OMNIRELAY_NODE on $OMNIRELAY_HOST\" >> '" + restarted + "'";
    }

    @Test
    void followersComeFirst_andTheLeaderHandsOverBefore() {
        Cli.Result upgraded = run("upgrade", "--exec", script());

        assertThat(upgraded.exitCode()).as(upgraded.err()).isZero();
        assertThat(restarted()).containsExactly("node-2 on 127.0.0.1", "node-3 on 127.0.0.1", "node-1 on 127.0.0.1");
        assertThat(upgraded.out())
                .containsSubsequence(
                        "node-3 restarted", "node-1 transferred leadership to node-3\n", "node-1 restarted")
                .endsWith("omnirelay quorum upgrade finalize\n");
    }

    @Test
    void besideAMemberThatIsTooOld_noneIsTouched() {
        members.get("node-3")
                .on(
                        "GetQuorumStatus",
                        request -> ((GetQuorumStatusResponse) status("node-3"))
                                .toBuilder()
                                        .setVersion("0.5.0")
                                        .setFeatureLevel(5)
                                        .setFeatureLevelMax(5)
                                        .build());

        Cli.Result refused = run("upgrade", "--exec", script());

        assertThat(refused.exitCode()).isEqualTo(ErrorCode.PRECONDITION_FAILED.exitCode());
        assertThat(refused.err()).contains("node-3 runs version 0.5.0", "Stop all members");
        assertThat(restarted()).isEmpty();
    }

    @Test
    void whileAnotherMemberDoesNotServe_noneIsTouched() {
        sick.add("node-3");

        Cli.Result refused = run("restart", "--node", "node-2", "--exec", script());

        assertThat(refused.exitCode()).isEqualTo(6);
        assertThat(refused.err())
                .contains("node-2 was not restarted: node-3 is not ready")
                .doesNotContain("--since");
        assertThat(restarted()).isEmpty();
        assertThat(run("restart", "--node", "node-9", "--exec", script()).err()).contains("node-9 is not a member");
    }

    @Test
    void aMemberThatDoesNotComeBack_endsTheRun_whichGoesOnLater() {
        Instant before = Instant.now();
        Cli.Result failed = run("restart", "--exec", "[ $OMNIRELAY_NODE = node-2 ] && " + script());

        assertThat(failed.exitCode()).isEqualTo(11);
        assertThat(failed.err())
                .contains("the --exec command failed for node-3: exit code 1", "repeat the command with")
                .doesNotContain("request id");
        assertThat(restarted()).containsExactly("node-2 on 127.0.0.1");
        String since = Stream.of(failed.err().split("\\s+"))
                .dropWhile(word -> !word.equals("--since"))
                .skip(1)
                .findFirst()
                .orElseThrow();
        assertThat(Instant.parse(since)).isBetween(before.minusMillis(1), Instant.now());

        assertThat(run("restart", "--exec", script(), "--since", since).exitCode())
                .isZero();
        assertThat(restarted()).containsExactly("node-2 on 127.0.0.1", "node-3 on 127.0.0.1", "node-1 on 127.0.0.1");
        assertThat(run("restart", "--exec", script(), "--since", "noon").exitCode())
                .isEqualTo(2);
    }

    @Test
    void aCommandThatRestartsNothing_isFoundOut() {
        Cli.Result failed = run("restart", "--exec", "true");

        assertThat(failed.exitCode()).isEqualTo(11);
        assertThat(failed.err())
                .contains("node-2 to serve again after the restart command: its old process is still running");
    }

    @Test
    void withoutACommand_itSaysWhatToType() {
        Cli.Result refused = run("restart");

        assertThat(refused.exitCode()).isEqualTo(6);
        assertThat(refused.err())
                .contains("node-1 on 127.0.0.1, node-2 on", "--exec 'ssh \"$OMNIRELAY_HOST\" sudo systemctl restart");
    }
}
