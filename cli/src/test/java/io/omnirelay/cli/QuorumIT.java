package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import io.meshkit.process.ExternalPrograms;
import io.meshkit.process.Jvm;
import io.meshkit.v1.MutationOptions;
import io.omnirelay.cli.metrics.RunningMetrics;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands on a quorum of real processes, which it makes, starts and stops. */
@Timeout(600)
@Order(1)
class QuorumIT {
    private static final Path SAMPLE = Path.of("../samples/lakehouse-mesh.yaml");
    private static final String PEER = "eu-central-1-gateway-001";

    @TempDir
    Path directory;

    private Path data;
    private Cli cli;
    private int basePort;

    @BeforeEach
    void prepare() {
        data = directory.resolve("quorum");
        cli = new Cli(directory.resolve("state"));
        basePort = TestPorts.base(3);
    }

    @AfterEach
    void stop() {
        if (Files.exists(data.resolve("client.yaml"))) {
            cli.run("quorum", "down", "--data", data.toString());
        }
    }

    private Cli.Result up() {
        return cli.run(
                "quorum", "up", "--data", data.toString(), "--base-port", Integer.toString(basePort), "--wait", "180");
    }

    private ProcessHandle process(String node) throws IOException {
        return ProcessHandle.of(Long.parseLong(
                        Files.readString(data.resolve(node).resolve("pid")).strip()))
                .orElseThrow();
    }

    @Test
    void quorum_fromUpToDown() throws Exception {
        Cli.Result up = up();
        assertThat(up.exitCode()).as(up.err()).isZero();
        assertThat(up.out()).contains("The quorum is ready").contains("mkr_");
        assertSecret();

        assertThat(up().out()).contains("already running");
        assertThat(cli.ok("quorum", "status")).contains("leader").contains("node-3");
        assertThat(cli.ok("mesh", "whoami")).contains("mesh.admin");

        assertThat(cli.ok("mesh", "import", SAMPLE.toString())).startsWith("1204 created, 0 changed");
        assertThat(cli.ok("mesh", "import", SAMPLE.toString())).startsWith("0 created, 0 changed, 1204 unchanged");
        cli.ok("mesh", "peers", "cordon", PEER, "--reason", "test", "--ticket", "CHG-1");
        for (String node : List.of("node-1", "node-2", "node-3")) {
            assertThat(cli.ok("mesh", "peers", "get", PEER, "--node", node)).contains("cordoned");
            // The quorum's own first entry, 37 batches, 20 single records and the cordon.
            assertThat(cli.ok("mesh", "audit", "count", "--node", node, "--json"))
                    .contains("\"entries\": 59");
        }
        growth();
        RunningMetrics.assertMatchTable(data, List.of(basePort, basePort + 10, basePort + 20));
        cli.ok("quorum", "hash");
        behindALoadBalancer();
        assertThat(cli.run("mesh", "peers", "resume", PEER).exitCode()).isEqualTo(6);

        assertThat(process("node-1").destroyForcibly()).isTrue();
        process("node-1").onExit().join();
        assertThat(cli.ok("mesh", "peers", "uncordon", PEER)).contains("changed");
        assertThat(up().out()).startsWith("node-1 ready");
        restart();

        assertThat(cli.ok("quorum", "down")).contains("node-1 stopped").contains("node-3 stopped");
        assertThat(cli.run("quorum", "status").exitCode()).isEqualTo(9);
        assertThat(cli.ok("quorum", "down")).contains("node-2 was not running");
    }

    /** Every node gets a new process, and a program that writes all the time notices nothing. */
    private void restart() throws Exception {
        List<Long> former = List.of(pid("node-1"), pid("node-2"), pid("node-3"));
        AtomicBoolean stopped = new AtomicBoolean();
        AtomicLong writes = new AtomicLong();
        try (MeshKitClient client = MeshKitClient.open(ClientContext.load(data))) {
            CompletableFuture<Void> program = CompletableFuture.runAsync(() -> {
                while (!stopped.get()) {
                    double number = writes.incrementAndGet();
                    client.config()
                            .patch(
                                    "restarted",
                                    Struct.newBuilder()
                                            .putFields(
                                                    "n",
                                                    Value.newBuilder()
                                                            .setNumberValue(number)
                                                            .build())
                                            .build(),
                                    MutationOptions.getDefaultInstance());
                    // At full speed the writer would take the CPU from the nodes that start.
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
                }
            });
            assertThat(cli.ok("quorum", "restart"))
                    .contains("node-1 restarted", "node-2 restarted", "node-3 restarted", "transferred leadership to");
            stopped.set(true);
            program.get(60, TimeUnit.SECONDS);
        }
        assertThat(writes.get()).isPositive();
        assertThat(List.of(pid("node-1"), pid("node-2"), pid("node-3"))).doesNotContainAnyElementsOf(former);
        cli.ok("quorum", "hash");
    }

    private long pid(String node) throws IOException {
        return process(node).pid();
    }

    /** The smallest run that has every part: both sizes, a work that lists, and watchers. */
    private void growth() throws IOException {
        Path results = directory.resolve("growth");
        List<String> arguments = List.of(
                "growth",
                "--context",
                data.toString(),
                "--shards",
                "150,200",
                "--work",
                "put,list",
                "--outstanding",
                "4",
                "--duration",
                "1s",
                "--warmup",
                "500ms",
                "--idle-within",
                "0",
                "--watchers",
                "20",
                "--out",
                results.toString());
        // The distribution gets its test tools only after this module's tests.
        ExternalPrograms.Outcome bench = ExternalPrograms.tryRun(
                new ProcessBuilder(Jvm.command(List.of(), Jvm.CLASS_PATH, "io.meshkit.bench.Main", arguments)),
                "",
                Duration.ofMinutes(9));
        assertThat(bench.exitCode()).as(bench.output()).isZero();
        assertThat(cli.ok("mesh", "shards", "list", "--namespace", "bench-growth-1024", "--limit", "200"))
                .contains("s0000000", "s0000199");
        assertThat(results.resolve("growth.md")).content().startsWith("`omnirelay bench growth --context ");
        assertThat(results.resolve("growth.md")).content().contains("| 150 | put |", "| 200 | list |", "| 20 | 2 |");
        assertThat(results.resolve("growth-shards.svg")).content().contains("<polyline");
        assertThat(results.resolve("growth-watchers.svg")).content().contains("<polyline");
    }

    private void assertSecret() throws IOException {
        for (String file :
                List.of("admin.token", "tls/ca.key", "tls/admin.key", "node-1/tls/raft.key", "access.yaml")) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(data.resolve(file))))
                    .as(file)
                    .isEqualTo("rw-------");
        }
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(data)))
                .isEqualTo("rwx------");
    }

    @Test
    void up_portInUse_namesItAndChangesNothing() throws Exception {
        try (ServerSocket taken = new ServerSocket(basePort + 12, 1, java.net.InetAddress.getByName("127.0.0.1"))) {
            Cli.Result up = up();
            assertThat(up.exitCode()).isEqualTo(11);
            assertThat(up.err()).contains("port " + taken.getLocalPort()).contains("--base-port");
        }
        assertThat(data).doesNotExist();
    }

    @Test
    void up_foreignDirectory_isRefused() throws Exception {
        Files.createDirectories(data);
        Files.writeString(data.resolve("mine.txt"), "mine");
        assertThat(up().exitCode()).isEqualTo(6);
        try (Stream<Path> files = Files.list(data)) {
            assertThat(files).containsExactly(data.resolve("mine.txt"));
        }
    }

    @Test
    void up_whenEveryNodeDies_saysWhyAndLeavesNothing() throws Exception {
        Cli.Result up = cli.with("OMNIRELAY_SERVER_JAVA_OPTS", "-XX:NoSuchFlag")
                .run("quorum", "up", "--data", data.toString(), "--base-port", Integer.toString(basePort));
        assertThat(up.exitCode()).isEqualTo(11);
        assertThat(up.err()).contains("exited with code 1").contains("NoSuchFlag");
        for (String node : List.of("node-1", "node-2", "node-3")) {
            assertThat(cli.ok("quorum", "down", "--data", data.toString())).contains(node + " was not running");
        }
    }

    @Test
    void up_oneNodeSick_theOthersServe() throws Exception {
        assertThat(up().exitCode()).isZero();
        cli.ok("quorum", "down");
        Path identity = data.resolve("node-3/data/identity");
        String own = Files.readString(identity);
        Files.writeString(identity, own.replaceFirst("cluster=.*", "cluster=" + UUID.randomUUID()));

        Cli.Result up = up();
        assertThat(up.exitCode()).isEqualTo(11);
        assertThat(up.err())
                .contains("node-3 exited with code 1", "belongs to cluster", "by node-1, node-2", "quorum up --data");
        assertTwoServe("p-1");
        assertThat(cli.ok("quorum", "status")).contains("its last output", "belongs to cluster");

        Files.writeString(identity, own);
        assertThat(up().out()).startsWith("node-3 ready");

        cli.ok("quorum", "down");
        delete(data.resolve("node-3/data"));
        // Whether the node comes back by itself or not: the two others must not suffer.
        assertThat(up().exitCode()).isIn(0, 11);
        assertTwoServe("p-2");
    }

    private void assertTwoServe(String peer) {
        assertThat(cli.ok("quorum", "status").lines().filter(line -> line.matches("node-[12] +ready .*")))
                .hasSize(2);
        cli.ok("mesh", "peers", "create", peer, "--role", "gateway");
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    @Test
    void removedMember_isNeitherShownNorStartedNorWaitedFor() throws Exception {
        assertThat(up().exitCode()).isZero();
        if (cli.ok("quorum", "members", "list").lines().anyMatch(line -> line.matches("node-3 +leader .*"))) {
            cli.ok("quorum", "transfer-leadership", "node-1");
        }
        ProcessHandle removed = process("node-3");
        cli.ok("quorum", "members", "remove", "node-3", "--yes");
        removed.onExit().get(60, TimeUnit.SECONDS);

        assertThat(cli.ok("quorum", "status"))
                .contains("still lists node-3")
                .doesNotContain("\nnode-3 ")
                .doesNotContain("down");
        long said = Files.size(data.resolve("node-3/log/console.log"));
        assertThat(up().out()).contains("node-3 was removed", "already running");

        cli.ok("quorum", "down");
        assertThat(up().out()).contains("node-3 was removed", "The quorum is ready");
        assertThat(data.resolve("node-3/log/console.log"))
                .as("it was not started")
                .hasSize(said);

        cli.ok("quorum", "down");
        // As if it had been removed by somebody else: only the others can tell.
        Files.delete(data.resolve("node-3/removed"));
        Cli.Result up = up();
        assertThat(up.exitCode()).as(up.err()).isZero();
        assertThat(up.out()).contains("node-3 was removed");
        assertThat(data.resolve("node-3/removed")).exists();
    }

    @Test
    void down_recycledPid_isNotTouched() throws Exception {
        Cli.Result failed = cli.with("OMNIRELAY_SERVER_JAVA_OPTS", "-XX:NoSuchFlag")
                .run("quorum", "up", "--data", data.toString(), "--base-port", Integer.toString(basePort));
        assertThat(failed.exitCode()).isEqualTo(11);
        Process stranger = new ProcessBuilder("sleep", "600").start();
        try {
            Files.writeString(data.resolve("node-1/pid"), stranger.pid() + "\n");
            assertThat(cli.ok("quorum", "down", "--data", data.toString())).contains("node-1 was not running");
            assertThat(stranger.isAlive()).isTrue();
        } finally {
            stranger.destroyForcibly();
        }
    }

    /** To the client, another name for a member's address is a load balancer. */
    private void behindALoadBalancer() throws IOException {
        String endpoints = "endpoints:\n  - {node: balancer, host: localhost, httpsPort: %d, grpcPort: %d}\n"
                .formatted(basePort, basePort + 1);
        String context = Files.writeString(
                        data.resolve("balancer.yaml"),
                        Files.readString(data.resolve("client.yaml"))
                                .replaceFirst("(?m)^endpoints:\n(^[ -].*\n)+", endpoints))
                .toString();
        for (String command : List.of("status", "hash")) {
            assertThat(cli.ok("quorum", command, "--context", context))
                    .contains("node-1", "node-2", "node-3")
                    .doesNotContain("balancer");
        }
    }
}
