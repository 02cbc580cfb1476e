package io.omnirelay.agent.supervise;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.util.Durations;
import io.meshkit.client.CallSettings;
import io.meshkit.client.ClientContext;
import io.meshkit.client.Endpoint;
import io.meshkit.client.MeshKitClient;
import io.meshkit.server.EmbeddedNode;
import io.meshkit.testing.Await;
import io.meshkit.testing.Slow;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerAdminState;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.ProbeSpec;
import io.omnirelay.agent.process.Launch;
import io.omnirelay.agent.process.ProcessTree;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Real commands against a real node, with the credential of a service. */
@Timeout(120)
@Slow
class SupervisionTest {
    private static final Duration NEVER = Duration.ofHours(1);

    private static EmbeddedNode node;
    private static Cli admin;
    private static MeshKitClient operator;
    private static MeshKitClient client;
    private static String context;

    private final List<String> log = new CopyOnWriteArrayList<>();

    @TempDir
    Path directory;

    @BeforeAll
    static void startNode(@TempDir Path state) throws Exception {
        Path quorum = state.resolve("quorum");
        context = state.resolve("web").toString();
        admin = new Cli(state).with("OMNIRELAY_CONTEXT", quorum.toString());
        admin.ok("quorum", "init", "--data", "" + quorum, "--host", "127.0.0.1", "--base-port", "" + TestPorts.base(1));
        node = new EmbeddedNode(quorum.resolve("node-1/server.yaml"));
        Await.until(node::isReady);
        // It is refused until the new quorum has raised its feature level.
        Await.until(() ->
                admin.run("mesh", "access", "grant", "web", "--as=service", "--role=web", "--context-out", context)
                                .exitCode()
                        == 0);
        admin.ok(("mesh access bindings create --principal web --role mesh.operate"
                        + " --rpc Campaign,KeepAlive,Resign,WatchLeaderships")
                .split(" "));
        operator = MeshKitClient.open(ClientContext.load(quorum.resolve("client.yaml")));
        client = connect();
    }

    private static MeshKitClient connect() {
        return MeshKitClient.open(ClientContext.load(Path.of(context, "client.yaml")));
    }

    @AfterAll
    static void stopNode() {
        client.close();
        operator.close();
        node.close();
    }

    @Test
    void run_isInDiscoveryOnlyWhileHealthy_andKeepsACordon() throws Exception {
        ServiceRun run = serviceRun("health", "command:test -e '" + file("healthy") + "'", Duration.ZERO, NEVER);
        Future<Integer> exit = background(() -> run.run(shell("exec sleep 600")));

        awaitLog("is failing");
        assertThat(peer("health").getId()).isEmpty();
        Files.createFile(file("healthy"));
        awaitStatus("health", PeerStatus.PEER_STATUS_ALIVE);
        operator.peers().cordon("health", MutationOptions.getDefaultInstance());
        Files.delete(file("healthy"));
        awaitStatus("health", PeerStatus.PEER_STATUS_LEFT);
        Files.createFile(file("healthy"));
        awaitStatus("health", PeerStatus.PEER_STATUS_ALIVE);
        assertThat(peer("health").getAdminState()).isEqualTo(PeerAdminState.PEER_ADMIN_STATE_CORDONED);

        run.signal("TERM");
        assertThat(exit.get()).isEqualTo(143);
        assertThat(peer("health").getStatus()).isEqualTo(PeerStatus.PEER_STATUS_LEFT);
    }

    @Test
    void run_repairsItsRecord_andKeepsWhatOperatorsHaveAdded() throws Exception {
        ServiceRun run = serviceRun("repair", "command:true", Duration.ZERO, NEVER);
        Future<Integer> exit = background(() -> run.run(shell("exec sleep 600")));
        awaitLog("registered as web");
        Peer registered = peer("repair");

        operator.peers().cordon("repair");
        admin.ok("mesh peers update repair --endpoint http=127.0.0.1:1 --label ticket=7".split(" "));
        awaitLog("repaired the registration, which differed in endpoints");

        Peer repaired = peer("repair");
        assertThat(repaired.getEndpointsList()).isEqualTo(registered.getEndpointsList());
        assertThat(repaired.getLease()).isEqualTo(registered.getLease());
        assertThat(repaired.getAdminState()).isEqualTo(PeerAdminState.PEER_ADMIN_STATE_CORDONED);
        assertThat(repaired.getMeta().getLabelsMap()).containsEntry("ticket", "7");
        run.signal("TERM");
        assertThat(exit.get()).isEqualTo(143);
    }

    @Test
    void run_drainsBeforeItStopsTheCommand_andForwardsOtherSignals() throws Exception {
        ServiceRun run = serviceRun("drain", "command:test -e '" + file("ready") + "'", NEVER, NEVER);
        Future<Integer> exit = background(() -> run.run(
                shell("trap 'touch reloaded' USR1; trap 'exit 7' TERM; touch ready; while :; do sleep 0.05; done")));
        awaitLog("registered as web");

        run.signal("TERM");
        awaitLog("removed from discovery");
        // Not HUP, which a shell cannot trap if the build runs under nohup.
        run.signal("USR1");
        Await.until(() -> Files.exists(file("reloaded")));
        assertThat(peer("drain").getStatus()).isEqualTo(PeerStatus.PEER_STATUS_LEFT);
        assertThat(exit).isNotDone();

        run.signal("TERM");
        assertThat(exit.get()).isEqualTo(7);
    }

    @Test
    void run_killsACommandThatIgnoresTheSignal_withItsChildren() throws Exception {
        ServiceRun run = serviceRun("stubborn", "command:true", Duration.ZERO, Duration.ofMillis(100));
        Future<Integer> exit = background(() -> run.run(shell("trap '' TERM; sleep 600 & echo $! >pid; wait")));
        Await.until(() -> Processes.runs(file("pid")));

        run.signal("TERM");

        assertThat(exit.get()).isEqualTo(137);
        assertThat(Processes.runs(file("pid"))).isFalse();
    }

    @Test
    void run_whoseIdWasTaken_registersAgainWhenItIsFree() throws Exception {
        ServiceRun run = serviceRun("taken", "command:true", Duration.ZERO, NEVER);
        Future<Integer> exit = background(() -> run.run(shell("exec sleep 600")));
        awaitLog("registered as web");

        MutationOptions plain = MutationOptions.getDefaultInstance();
        long other = operator.peers()
                .register(peer("taken"), NEVER, plain)
                .getPeer()
                .getLease()
                .getId();
        awaitLog("another process");
        operator.peers().leave("taken", other, plain);

        awaitStatus("taken", PeerStatus.PEER_STATUS_ALIVE);
        run.signal("TERM");
        assertThat(exit.get()).isEqualTo(143);
    }

    @Test
    void runCommand_passesOnTheExitCode_butStartsNothingThatTheRegistryRefuses() throws Exception {
        String script = "cd '" + directory + "'; echo $OMNIRELAY_PEER_ID >>started; exit 5";

        assertThat(admin.run("mesh", "run", "--context", context, "--id=a", "--role=db", "--", "sh", "-c", script)
                        .exitCode())
                .isEqualTo(3);
        assertThat(admin.run("mesh", "run", "--context", context, "--id=b", "--role=web", "--", "sh", "-c", script)
                        .exitCode())
                .isEqualTo(5);
        assertThat(file("started")).hasContent("b");
    }

    @Test
    void agent_followsItsFile_andIgnoresAnInvalidOne() throws Exception {
        Path file = Files.writeString(file("s.yaml"), "services: [{id: kept, role: web}, {id: gone, role: web}]");
        try (ServiceAgent agent = new ServiceAgent(client, file, log::add)) {
            Future<Integer> stopped = background(() -> {
                agent.run();
                agent.deregisterAll(Duration.ZERO, CompletableFuture.completedFuture(null));
                return 0;
            });
            awaitStatus("kept", PeerStatus.PEER_STATUS_ALIVE);
            awaitStatus("gone", PeerStatus.PEER_STATUS_ALIVE);
            Peer kept = peer("kept");

            Files.writeString(file, "services: [{id: kept, role: db}]");
            agent.signal("HUP");
            awaitLog("services are unchanged");
            assertThat(peer("gone").getStatus()).isEqualTo(PeerStatus.PEER_STATUS_ALIVE);

            Files.writeString(file, "services: [{id: kept, role: web}, {id: new, role: web}]");
            awaitStatus("gone", PeerStatus.PEER_STATUS_LEFT);
            awaitStatus("new", PeerStatus.PEER_STATUS_ALIVE);
            assertThat(peer("kept")).isEqualTo(kept);

            Files.writeString(file, "services: [{id: kept, role: web, zone: z}, {id: new, role: web, leaseTtl: 1h}]");
            agent.signal("HUP");
            Await.until(() -> peer("kept").getZone().equals("z"));
            Await.until(() -> peer("new").getLease().getTtl().equals(Durations.fromHours(1)));

            agent.signal("TERM");
            stopped.get();
        }
        assertThat(List.of(peer("kept"), peer("new")))
                .extracting(Peer::getStatus)
                .containsOnly(PeerStatus.PEER_STATUS_LEFT);
    }

    @Test
    void lock_runsOneCommandAtATime_withRisingTokens() throws Exception {
        Future<Integer> first = background(() -> lock(client, "one", NEVER, null)
                .run(shell("echo $OMNIRELAY_FENCING_TOKEN >first; sleep 600 & echo $! >pid;"
                        + " until [ -e done ]; do sleep 0.05; done; exit 4")));
        Await.until(() -> Processes.runs(file("pid")));
        Future<Integer> second =
                background(() -> lock(client, "one", NEVER, null).run(shell("echo $OMNIRELAY_FENCING_TOKEN >second")));
        awaitLog("waiting for lock");

        for (String wait : List.of("0", "100ms")) {
            Cli.Result refused = admin.run("mesh", "lock", "one", "--context", context, "--wait", wait, "--", "true");
            assertThat(refused.exitCode()).isEqualTo(6);
            assertThat(refused.err()).contains("The command was not run");
        }
        assertThat(file("second")).doesNotExist();

        Files.createFile(file("done"));
        assertThat(first.get()).isEqualTo(4);
        assertThat(Processes.runs(file("pid"))).isFalse();
        assertThat(second.get()).isZero();
        assertThat(number("second")).isGreaterThan(number("first"));
        assertThat(operator.leadership("one").get().getLeaderId()).isEmpty();
    }

    @Test
    void lock_thatCannotBeRenewed_killsTheCommand_evenIfTheLogBlocks() throws Exception {
        Consumer<String> blockingLog = line -> {
            Await.until(() -> !Processes.runs(file("pid")));
            log.add(line);
        };
        Future<Integer> exit;
        try (MeshKitClient own = connect()) {
            exit = background(() -> new LockRun(own, "lost", Duration.ofSeconds(3), null, blockingLog)
                    .run(shell("trap '' TERM; echo $$ >pid; exec sleep 600")));
            Await.until(() -> Processes.runs(file("pid")));
        }

        assertThatThrownBy(exit::get).hasMessageContaining("the command was stopped");
        assertThat(log).contains("stopping the command, because lock lost could not be renewed");
        assertThat(Processes.runs(file("pid"))).isFalse();
    }

    @Test
    void lock_stopsOnASignal_whileTheRegistryDoesNotAnswer() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
                MeshKitClient waiting = MeshKitClient.builder()
                        .endpoint(new Endpoint("node-1", "127.0.0.1", 0, silent.getLocalPort()))
                        .settings(CallSettings.DEFAULT.withDeadline(NEVER))
                        .build()) {
            LockRun run = lock(waiting, "silent", NEVER, null);
            Future<Integer> exit = background(() -> run.run(shell("touch ran")));

            try (Socket _ = silent.accept()) {
                run.signal("TERM");
                assertThat(exit.get()).isEqualTo(143);
            }
            assertThat(file("ran")).doesNotExist();
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc and setsid")
    void guard_killsTheCommand_whenItsSupervisorIsGone() throws Exception {
        // Closing ends the guard's input, as the death of this process would.
        List<String> command = shell("setsid sleep 600 & echo $! >pid; wait");
        try (ProcessTree _ = ProcessTree.start(new Launch(command, Map.of(), Launch.Mode.SERVICE, Duration.ZERO))) {
            Await.until(() -> Processes.runs(file("pid")));
        }
        Await.until(() -> !Processes.runs(file("pid")));
    }

    @Test
    void register_showsTheLease_andReplacesAnAddressOnRequest() {
        String register = "mesh peers create moving --role web --lease-ttl 60s --endpoint http=127.0.0.1:";
        Cli service = new Cli(directory).with("OMNIRELAY_CONTEXT", context);

        String first = service.ok((register + "1 --replace --request-id r").split(" "));
        long lease = peer("moving").getLease().getId();
        assertThat(first).contains("expires in 60s", "omnirelay mesh leases renew " + lease);
        assertThat(service.ok("mesh", "leases", "renew", "" + lease)).contains("alive");

        assertThat(service.run((register + "2").split(" ")).err()).contains("--replace");
        assertThat(service.ok((register + "2 --replace -o name").split(" "))).isEqualToIgnoringNewLines("moving");
        assertThat(peer("moving").getEndpoints(0).getAddress()).isEqualTo("127.0.0.1:2");
        assertThat(service.run("mesh", "leases", "renew", "" + lease).exitCode())
                .isEqualTo(6);
    }

    private ServiceRun serviceRun(String id, String check, Duration drain, Duration stopTimeout) {
        LocalService service = LocalService.of(
                Peer.newBuilder().setId(id).setRole("web").build(),
                Duration.ofSeconds(5),
                List.of(HealthChecks.parse(check)),
                ProbeSpec.newBuilder()
                        .setInterval(Durations.fromMillis(100))
                        .setTimeout(Durations.fromSeconds(60))
                        .build());
        return new ServiceRun(client, service, new ServiceRun.StopPolicy(drain, null, stopTimeout), log::add);
    }

    private LockRun lock(MeshKitClient by, String name, Duration ttl, @Nullable Duration wait) {
        return new LockRun(by, name, ttl, wait, log::add);
    }

    /** Without the standard streams, which the test runner needs for itself. */
    private List<String> shell(String script) {
        return List.of("sh", "-c", "exec </dev/null >/dev/null 2>&1; cd '" + directory + "'; " + script);
    }

    private Path file(String name) {
        return directory.resolve(name);
    }

    private long number(String name) throws IOException {
        return Long.parseLong(Files.readString(file(name)).strip());
    }

    private static Future<Integer> background(Callable<Integer> work) {
        FutureTask<Integer> task = new FutureTask<>(work);
        Thread.ofPlatform().daemon().start(task);
        return task;
    }

    private static Peer peer(String id) {
        return operator.peers()
                .list(ListPeersRequest.getDefaultInstance())
                .filter(peer -> peer.getId().equals(id))
                .findFirst()
                .orElse(Peer.getDefaultInstance());
    }

    private static void awaitStatus(String id, PeerStatus status) {
        Await.until(id + " is " + status, () -> peer(id).getStatus() == status);
    }

    private void awaitLog(String text) {
        Await.until("the log has: " + text, () -> log.stream().anyMatch(line -> line.contains(text)));
    }
}
