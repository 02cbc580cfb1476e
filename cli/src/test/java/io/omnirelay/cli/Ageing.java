package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ErrorCode;
import io.meshkit.client.CallSettings;
import io.meshkit.client.ClientContext;
import io.meshkit.client.Endpoint;
import io.meshkit.client.MeshKitClient;
import io.meshkit.jepsen.clock.FakeClock;
import io.meshkit.process.NodeProcess;
import io.meshkit.testing.Await;
import io.meshkit.v1.GetQuorumStatusRequest;
import io.meshkit.v1.QuorumServiceGrpc;
import io.omnirelay.pki.Pem;
import io.omnirelay.pki.SecretFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Three years in the life of a quorum of three processes, operated only through the command line. Every member is
 * replaced twice by one at another address, every CA is rotated, and the administrator's certificate is renewed, while
 * clients with that certificate, with a token and with a workload certificate keep writing. {@link AgeingIT} starts it.
 */
final class Ageing {
    /** Certificates that last 90 days are due for renewal after one step, and expire during the second. */
    private static final Duration STEP = Duration.ofDays(70);

    private static final int STEPS = 16;
    private static final int PAUSED = ErrorCode.PRECONDITION_FAILED.exitCode();

    private final Path directory;
    private final Path admin;
    private final Path team;
    private final Path workload;
    private final int port;
    private final Cli cli;
    private final Map<String, Node> members = new LinkedHashMap<>();
    private final List<AgeingClient> clients = new ArrayList<>();
    private int hosts;

    private record Node(Path directory, NodeProcess process) {}

    private Ageing(Path directory, int port) {
        this.directory = directory;
        this.admin = directory.resolve("admin");
        this.team = directory.resolve("team");
        this.workload = directory.resolve("workload");
        this.port = port;
        this.cli = new Cli(directory).with("OMNIRELAY_CONTEXT", admin.toString());
    }

    /** The arguments are the directory, which contains the file of the clock, and the nodes' base port. */
    public static void main(String[] args) throws Exception {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            System.exit(1);
        });
        new Ageing(Path.of(args[0]), Integer.parseInt(args[1])).run();
        System.exit(0);
    }

    private void run() throws Exception {
        create();
        Path forgotten = Files.copy(team.resolve("client.yaml"), team.resolve("forgotten.yaml"));
        for (int step = 1; step <= STEPS; step++) {
            advanceTo(STEP.multipliedBy(step));
            switch (step) {
                case 1, 3, 5, 9, 11, 14 -> replaceOldestMember();
                case 2 -> rotate("raft");
                case 4, 12 -> rotate("member");
                case 6, 15 -> rotate("workload");
                case 7 -> ok("quorum ca renew-admin");
                case 8 -> rotate("client");
                default -> {}
            }
            reconnectClients();
        }
        loseDisk("node-7");
        ok("context refresh --context " + forgotten + " --server " + server());
        assertThat(ClientContext.load(forgotten).endpoints())
                .extracting(Endpoint::node)
                .containsExactlyInAnyOrderElementsOf(members.keySet());
        assertThat(members).containsOnlyKeys("node-7", "node-8", "node-9");
        assertThat(ok("quorum ca status").lines().skip(1))
                .as("one CA of each kind on each member, and none of the first generation")
                .hasSize(12)
                .allMatch(line -> line.matches(".* CA \\S+ [23] .*"));
        for (AgeingClient client : clients) {
            client.close();
            System.out.println(client.context().getFileName() + " made " + client.calls() + " calls");
        }
    }

    private void create() throws Exception {
        ok("quorum init --data " + admin + " --base-port " + port + " --host "
                + String.join(",", newHost(), newHost(), newHost()));
        for (String node : List.of("node-1", "node-2", "node-3")) {
            // Each member has its own copy of the shared files, as it has on its own machine.
            Path machine = Files.createDirectories(directory.resolve(node + "-machine/tls"))
                    .getParent();
            for (String file : List.of("access.yaml", "tls/ca.pem", "tls/raft-ca.pem")) {
                Files.copy(admin.resolve(file), machine.resolve(file));
            }
            start(node, Files.move(admin.resolve(node), machine.resolve(node)));
        }
        eventually("mesh access grant team --as operator --for 80d --context-out " + team);
        // That binding expires with the first token.
        ok("mesh access bindings grant --role mesh.operate --principal team");
        Path token = secret("mesh bootstrap issue-token --role gateway --certificate-lifetime 90d");
        ok("mesh bootstrap join --spiffe-id workload/gateway/a --server " + server() + " --token-file " + token
                + " --out " + workload);
        ok("mesh access bindings grant --role mesh.operate --principal "
                + ClientContext.load(workload).name());
        Stream.of(admin, team, workload).map(AgeingClient::start).forEach(clients::add);
    }

    private void advanceTo(Duration age) throws Exception {
        Instant expected = Instant.now().plus(STEP);
        new FakeClock(directory.resolve("clock")).set(age.toSeconds());
        Await.until("the clock has jumped", () -> Instant.now().isAfter(expected));
        System.out.println("--- day " + age.toDays());
        confirmTime(expected);
        Instant next = expected.plus(STEP).plus(Duration.ofDays(1));
        for (Node member : members.values()) {
            Await.every(100)
                    .alias(member.directory() + " renews its certificate")
                    .until(() -> certificate(member).getNotAfter().toInstant().isAfter(next));
        }
        ok("mesh bootstrap renew " + workload);
        SecretFiles.write(team.resolve("token"), ok("mesh access tokens issue team --ttl 80d --secret-only"));
        reconnectClients();
    }

    /** Each member notices the jump up to a second later, and follows it only once an administrator confirms it. */
    private void confirmTime(Instant expected) {
        for (String node : members.keySet()) {
            Await.every(100).until(() -> systemTime(node).isAfter(expected));
        }
        ok("quorum repair-clock");
    }

    private Instant systemTime(String node) {
        try (MeshKitClient client = MeshKitClient.open(ClientContext.load(admin))) {
            return Instant.ofEpochSecond(client.call(
                            QuorumServiceGrpc.getGetQuorumStatusMethod(),
                            GetQuorumStatusRequest.getDefaultInstance(),
                            CallSettings.DEFAULT.withNode(node))
                    .getTime()
                    .getSeconds());
        }
    }

    private static X509Certificate certificate(Node member) throws Exception {
        Path joined = member.directory().resolve("tls/member.pem");
        return Pem.certificate(Files.readString(Files.exists(joined) ? joined : joined.resolveSibling("raft.pem")));
    }

    private void replaceOldestMember() throws Exception {
        String former = members.keySet().iterator().next();
        String node = "node-" + (Integer.parseInt(former.substring("node-".length())) + members.size());
        String host = newHost();
        Path machine = directory.resolve(node + "-machine");
        Path token = secret("mesh bootstrap issue-token --member " + node + " --host " + host);
        ok("quorum join " + node + " --server " + server() + " --token-file " + token + " --data " + machine
                + " --base-port " + port);
        start(node, machine.resolve(node));
        eventually("quorum members add " + node + " --host " + host + " --base-port " + port);
        makeLeader(node);
        ok("quorum members remove " + former + " --yes");
        assertThat(Objects.requireNonNull(members.remove(former)).process().awaitEnd(Duration.ofMinutes(2)))
                .as("%s stops", former)
                .isTrue();
        assertThat(run("doctor").out()).contains("omnirelay context refresh");
        assertThat(ok("quorum hash")).contains(node).doesNotContain(former);
        for (AgeingClient client : clients) {
            ok("context refresh --context " + client.context());
            client.awaitKnows(node);
        }
    }

    /** Every other member in its server.yaml has been replaced. */
    private void loseDisk(String node) throws Exception {
        Node member = Objects.requireNonNull(members.get(node));
        member.process().kill();
        Files.move(member.directory().resolve("data"), directory.resolve("lost"));
        start(node, member.directory());
        makeLeader(node);
        reconnectClients();
    }

    /** A node that is still starting would be slow to take over. */
    private void makeLeader(String node) {
        eventually("mesh peers list --role none --node " + node);
        eventually("quorum transfer-leadership " + node);
    }

    /** Repeats the command, and does what it asks for whenever it pauses. */
    private void rotate(String ca) throws IOException {
        Cli.Result result = run("quorum ca rotate " + ca);
        for (int pauses = 0; pauses < 2 && result.exitCode() == PAUSED; pauses++) {
            ok("quorum ca fetch --context " + team);
            ok("mesh bootstrap renew " + workload);
            reconnectClients();
            result = run("quorum ca rotate " + ca + " --clients-ready");
        }
        assertThat(result.exitCode()).as(result.err()).isZero();
    }

    private void reconnectClients() {
        clients.forEach(AgeingClient::reconnect);
        clients.forEach(AgeingClient::verify);
    }

    private void start(String node, Path files) throws IOException {
        List<String> command = Installation.ofProcess()
                .command(
                        Installation.SERVER,
                        List.of("--config", "server.yaml", "--set", "tls.reload-interval-ms=1000"),
                        List.of("-Xmx512m"),
                        "OMNIRELAY_SERVER_JAVA_OPTS",
                        Map.of("OMNIRELAY_SERVER_JAVA_OPTS", Cli.NODE_OPTIONS));
        NodeProcess.Spec spec = new NodeProcess.Spec(command, files, directory.resolve(node + ".log"), Map.of());
        members.put(node, new Node(files, NodeProcess.start(spec)));
    }

    private String newHost() {
        return "127.0.0." + ++hosts;
    }

    private String server() {
        Endpoint first = ClientContext.load(admin).endpoints().getFirst();
        return first.host() + ":" + first.httpsPort();
    }

    private Path secret(String command) throws IOException {
        return Files.writeString(directory.resolve("secret"), ok(command + " --secret-only"));
    }

    private Cli.Result run(String command) {
        Cli.Result result = cli.run(command.split(" "));
        System.out.println(
                command + ": " + result.exitCode() + " " + result.err().strip());
        return result;
    }

    private String ok(String command) {
        Cli.Result result = run(command);
        assertThat(result.exitCode()).as("%s: %s", command, result.err()).isZero();
        return result.out();
    }

    /** For commands that need a node which is still starting. */
    private void eventually(String command) {
        Await.every(500).untilAsserted(() -> ok(command));
    }
}
