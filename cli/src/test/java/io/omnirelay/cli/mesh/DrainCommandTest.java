package io.omnirelay.cli.mesh;

import static io.meshkit.v1.PeerAdminState.PEER_ADMIN_STATE_ACTIVE;
import static io.meshkit.v1.PeerAdminState.PEER_ADMIN_STATE_CORDONED;
import static io.meshkit.v1.PeerAdminState.PEER_ADMIN_STATE_DRAINED;
import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.testing.Slow;
import io.meshkit.v1.GetPeerResponse;
import io.meshkit.v1.ListShardsRequest;
import io.meshkit.v1.ListShardsResponse;
import io.meshkit.v1.ListWorkersResponse;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardStatus;
import io.meshkit.v1.Worker;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.FakeRegistry;
import java.io.BufferedReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code mesh peers drain}, of one peer and of a fleet. */
@Timeout(300)
@Order(1)
@Execution(ExecutionMode.CONCURRENT) // Each test has its own registry, and mostly waits between polls.
@Slow
class DrainCommandTest {
    @TempDir
    Path directory;

    private FakeRegistry registry;
    private Cli cli;
    private DrainingFleet fleet;

    @BeforeEach
    void start() throws Exception {
        registry = new FakeRegistry(directory);
        cli = new Cli(directory).with("OMNIRELAY_CONTEXT", registry.context().toString());
        fleet = new DrainingFleet(registry)
                .with("w-1", "a", PEER_ADMIN_STATE_ACTIVE, 3)
                .with("w-2", "a", PEER_ADMIN_STATE_ACTIVE, 1)
                .with("w-3", "a", PEER_ADMIN_STATE_ACTIVE, 0)
                .with("w-4", "b", PEER_ADMIN_STATE_ACTIVE, 0)
                .with("w-5", "a", PEER_ADMIN_STATE_DRAINED, 0);
    }

    @AfterEach
    void stop() throws Exception {
        registry.close();
    }

    private Cli.Result drain(String... arguments) {
        return cli.run(Stream.concat(Stream.of("mesh", "peers", "drain"), Stream.of(arguments))
                .toArray(String[]::new));
    }

    @Test
    void drain_waitsUntilThePeerHasNoShards() {
        Cli.Result result = drain("w-1", "--yes", "--json");
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out()).contains("\"adminState\": \"drained\"").contains("\"revision\": 1");
        assertThat(fleet.state("w-1")).isEqualTo("DRAINED");
    }

    private void forbid(String rpc) {
        registry.on(rpc, q -> {
            throw RegistryException.of(ErrorCode.FORBIDDEN, "team may not use " + rpc, "Request access.");
        });
    }

    @Test
    void drain_withoutAccessToShards_stillWaits() {
        forbid("ListShards");
        Cli.Result result = drain("w-1", "--yes");
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(fleet.state("w-1")).isEqualTo("DRAINED");
    }

    @Test
    void drain_thatCannotWait_saysThatThePeerLeftService() {
        forbid("GetPeer");
        Cli.Result result = drain("w-1", "--yes");
        assertThat(result.exitCode()).isEqualTo(3);
        assertThat(result.err()).contains("w-1 was taken out of service");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ListShards", "ListRebalanceStatus", "ListWorkers", "ListLeases"})
    void fleet_withAForbiddenCheck_saysSoOnce_andFinishes(String rpc) {
        forbid(rpc);
        Cli.Result result = drain("-l", "zone=a", "--exec", "true", "--yes");
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.err()).containsOnlyOnce("may not use " + rpc).contains("back in service: w-3");
        assertThat(registry.requests(rpc)).hasSize(1);
    }

    @Test
    void fleet_withAccessByLabel_waitsForBatchesAndReplacements() {
        fleet.limitTo("team=blue");
        fleet.replaceWhen(id -> Files.exists(directory.resolve(id)));
        String restart = "touch " + directory + "/$OMNIRELAY_PEER";
        Cli.Result result = drain("-l", "team=blue,zone=a", "--max-unavailable", "2", "--exec", restart, "--yes");
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.err()).contains("back in service: w-3 as new-w-3");
    }

    @Test
    void fleet_withLongLeases_doesNotWaitForRenewals() {
        fleet.setTtlHours(1);
        // The new process may register only after the drain has moved on.
        fleet.onResume(peer -> peer.setLease(peer.getLease().toBuilder().setId(2)));
        Cli.Result result = drain("-l", "zone=a", "--exec", "true", "--yes");
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.err()).containsOnlyOnce("TTL above 120 s");
        assertThat(registry.requests("ListLeases")).isEmpty();
    }

    @Test
    void drain_noWait_onlyBegins() {
        fleet.stuck();
        assertThat(drain("w-1", "--yes", "--no-wait").out())
                .contains("peer w-1: changed")
                .contains("draining");
    }

    @Test
    void drain_ofADrainedPeer_isNoError() {
        Cli.Result result = drain("w-5", "--yes");
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out()).contains("peer w-5: unchanged").contains("drained");
    }

    @Test
    void drain_thatIsHeldUp_saysByWhat() {
        fleet.stuck();
        Cli.Result result = drain("w-1", "--yes", "--timeout", "5s");
        assertThat(result.exitCode()).isEqualTo(6);
        assertThat(result.err())
                .contains("w-1 has not released 1 shard of orders yet; no other owner yet for 3 shards of orders"
                        + " (no node can take them)");
        assertThat(fleet.state("w-1")).isEqualTo("DRAINING");
    }

    @Test
    void drain_thatSomebodyEnds_saysSo() {
        fleet.stuck();
        Peer resumed = Peer.newBuilder()
                .setId("w-1")
                .setAdminState(PEER_ADMIN_STATE_ACTIVE)
                .build();
        registry.on(
                "GetPeer", q -> GetPeerResponse.newBuilder().setPeer(resumed).build());
        Cli.Result result = drain("w-1", "--yes");
        assertThat(result.exitCode()).isEqualTo(6);
        assertThat(result.err()).contains("returned to service");
    }

    @Test
    void fleet_isDrainedAndTakenBackInBatches() throws Exception {
        Path seen = directory.resolve("seen");
        Cli.Result result = drain(
                "--selector",
                "zone=a",
                "--max-unavailable",
                "2",
                "--exec",
                "echo \"up $OMNIRELAY_PEER\"; echo \"$OMNIRELAY_PEER\" >> " + seen,
                "--yes");
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(Files.readAllLines(seen)).containsExactlyInAnyOrder("w-1", "w-2", "w-3");
        assertThat(result.err())
                .contains("already out of service: w-5")
                .contains("w-1: up w-1")
                .contains("back in service: w-3");
        // With the one that was out of service before.
        assertThat(fleet.outMost()).isEqualTo(3);
        assertThat(List.of(fleet.state("w-1"), fleet.state("w-2"), fleet.state("w-3"), fleet.state("w-5")))
                .containsExactly("ACTIVE", "ACTIVE", "ACTIVE", "DRAINED");
    }

    @Test
    void fleet_whoseCommandFails_stops_andGoesOnWhereItWas() throws Exception {
        Path seen = directory.resolve("seen");
        String command = "echo \"$OMNIRELAY_PEER\" >> " + seen + "; [ \"$OMNIRELAY_PEER\" != w-2 ] || [ -e "
                + directory.resolve("fixed") + " ]";
        Cli.Result failed = drain("-l", "zone=a", "--exec", command, "--yes");
        assertThat(failed.exitCode()).isEqualTo(6);
        assertThat(failed.err()).contains("w-2 (exit code 1)").contains("--run 1");
        assertThat(fleet.state("w-2")).isEqualTo("DRAINED");
        assertThat(fleet.state("w-3")).isEqualTo("ACTIVE");

        Files.createFile(directory.resolve("fixed"));
        Cli.Result went = drain("-l", "zone=a", "--exec", command, "--yes", "--run", "1");
        assertThat(went.exitCode()).as(went.err()).isZero();
        assertThat(Files.readAllLines(seen)).containsExactly("w-1", "w-2", "w-2", "w-3");
        assertThat(fleet.state("w-2")).isEqualTo("ACTIVE");
    }

    @Test
    void fleet_thatNeedsApprovals_advisesSingleDrains() {
        registry.on("DrainPeer", q -> {
            throw new RegistryException(
                    RegistryException.detail(ErrorCode.FORBIDDEN, "policy p applies", "Request approval.")
                            .setField("options.approvalId")
                            .build());
        });

        Cli.Result result = drain("-l", "zone=a", "--exec", "true", "--yes");

        assertThat(result.exitCode()).isEqualTo(3);
        assertThat(result.err()).contains("policy p applies", "peers drain ID --request-approval");
    }

    @Test
    void fleet_whoseKilledPeerStillHasALease_stops() {
        fleet.kill();
        Cli.Result result = drain("-l", "zone=b", "--exec", "true", "--yes", "--timeout", "5s");
        assertThat(result.exitCode()).isEqualTo(6);
        assertThat(result.err())
                .contains("1 peer: w-4", "w-4 is not back yet", "To wait again, repeat the command with --run 1,");
        assertThat(fleet.state("w-4")).isEqualTo("DRAINED");
    }

    @ParameterizedTest
    @CsvSource({
        "a,ALIVE,2,w-1 stopped or lost its lease",
        "a,LEFT,1,w-1 stopped or lost its lease",
        "b,SUSPECT,1,w-4 has stopped renewing its lease"
    })
    void fleet_whosePeerCrashesOnceItServes_stops(String zone, String status, long leaseId, String error) {
        fleet.onResume(peer -> {
            peer.getMetaBuilder().setModRevision(3);
            peer.getLeaseBuilder().setId(leaseId).getGrantedAtBuilder().setSeconds(leaseId - 1);
            return peer.setStatus(PeerStatus.valueOf("PEER_STATUS_" + status));
        });

        Cli.Result result = drain("-l", "zone=" + zone, "--exec", "true", "--yes", "--timeout", "8s");

        assertThat(result.exitCode()).as(result.err()).isEqualTo(6);
        assertThat(result.err()).contains(error, "--run 1");
        assertThat(registry.requests("DrainPeer")).hasSize(1);
        // Neither another peer's return nor a second drain, as before a failed restart, makes the peer count as done.
        cli.ok("mesh", "peers", "resume", "w-5");
        String crashed = error.split(" ", 2)[0];
        assertThat(drain(crashed, "--yes").exitCode()).isZero();
        Cli.Result resumed = drain("-l", "zone=" + zone, "--exec", "true", "--run", "1", "--dry-run");
        assertThat(resumed.out()).startsWith("dry run, would drain and return to service " + crashed);
    }

    @Test
    void fleet_whosePeersReturnWithNewIds_restartsEachOnce() {
        fleet.replaceWhen(id -> Files.exists(directory.resolve(id)));
        String restart = "touch " + directory + "/$OMNIRELAY_PEER";
        Cli.Result failed = drain("-l", "zone=a", "--exec", "[ $OMNIRELAY_PEER != w-2 ] && " + restart, "--yes");
        assertThat(failed.err()).contains("back in service: w-1 as new-w-1").contains("--run 1");

        Cli.Result resumed = drain("-l", "zone=a", "--exec", restart, "--yes", "--run", "1", "-o", "name");
        assertThat(resumed.exitCode()).as(resumed.err()).isZero();
        assertThat(resumed.out().lines()).containsExactly("new-w-2", "new-w-3");
    }

    @ParameterizedTest
    @CsvSource({"w-1,6,0", "w-4,0,1"})
    void fleet_withAnUnservedShard_drainsOnlyItsOwner(String owner, int exitCode, int drains) {
        ListWorkersResponse workers = ListWorkersResponse.newBuilder()
                .addWorkers(Worker.newBuilder().setNamespace("orders").setNodeId("w-1"))
                .addWorkers(Worker.newBuilder().setNamespace("orders").setNodeId("w-4"))
                .build();
        ListShardsResponse unserved = ListShardsResponse.newBuilder()
                .addShards(Shard.newBuilder().setOwnerNodeId(owner).setStatus(ShardStatus.SHARD_STATUS_ACTIVE))
                .build();
        registry.on("ListWorkers", q -> workers);
        registry.on(
                "ListShards",
                q -> registry.requests("DrainPeer").isEmpty() ? unserved : ListShardsResponse.getDefaultInstance());
        Cli.Result result = drain("-l", "zone=b", "--exec", "true", "--yes", "--timeout", exitCode == 0 ? "1m" : "5s");
        assertThat(result.exitCode()).as(result.err()).isEqualTo(exitCode);
        assertThat(registry.requests("DrainPeer")).hasSize(drains);
    }

    @Test
    void fleet_waitsForAHandover_andReportsARestartedWorkerWithoutShards() {
        var workers = ListWorkersResponse.newBuilder();
        List.of("w-1", "w-2", "w-4")
                .forEach(
                        id -> workers.addWorkersBuilder().setNamespace("orders").setNodeId(id));
        registry.on("ListWorkers", q -> workers.build());
        AtomicInteger listsDuringHandover = new AtomicInteger(10);
        registry.on("ListShards", q -> {
            var shards = ListShardsResponse.newBuilder();
            if (!((ListShardsRequest) q).getNamespace().isEmpty() && listsDuringHandover.get() > 0) {
                if (registry.requests("DrainPeer").isEmpty()) {
                    listsDuringHandover.decrementAndGet();
                }
                shards.addShardsBuilder()
                        .setOwnerNodeId("w-1")
                        .setStatus(ShardStatus.SHARD_STATUS_ACTIVE)
                        .getHolderBuilder()
                        .setNodeId("w-4");
            }
            return shards.build();
        });

        Cli.Result result = drain("-l", "zone=a", "--exec", "true", "--yes", "--timeout", "1m");

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(listsDuringHandover).hasValue(0);
        assertThat(result.err()).containsOnlyOnce("without checking that w-1 can serve shards of orders");
    }

    /** A rollback starts with several broken workers. A restarted one that is still broken must stop the run. */
    @ParameterizedTest
    @CsvSource({"true,0,3", "false,6,1"})
    void fleet_ofBrokenWorkers_continuesOnlyIfRestartsRepairThem(boolean repairs, int exitCode, int drains) {
        List<String> ids = List.of("w-1", "w-2", "w-3");
        var workers = ListWorkersResponse.newBuilder();
        ids.forEach(id -> workers.addWorkersBuilder().setNamespace("orders").setNodeId(id));
        registry.on("ListWorkers", q -> workers.build());
        registry.on("ListShards", q -> {
            var unserved = ListShardsResponse.newBuilder();
            // Only the check for unserved shards lists a whole namespace.
            if (!((ListShardsRequest) q).getNamespace().isEmpty()) {
                ids.stream()
                        .filter(id -> !repairs || !Files.exists(directory.resolve(id)))
                        .forEach(id -> unserved.addShardsBuilder()
                                .setOwnerNodeId(id)
                                .setStatus(ShardStatus.SHARD_STATUS_ACTIVE));
            }
            return unserved.build();
        });

        String restart = "touch " + directory + "/$OMNIRELAY_PEER";
        Cli.Result result = drain("-l", "zone=a", "--exec", restart, "--yes", "--timeout", repairs ? "1m" : "10s");

        assertThat(result.exitCode()).as(result.err()).isEqualTo(exitCode);
        assertThat(registry.requests("DrainPeer")).hasSize(drains);
    }

    @Test
    void fleet_withAPerson_asksBeforePeersServeAgain() {
        Cli.Result result =
                cli.typing("\n").run("mesh", "peers", "drain", "-l", "zone=b", "--max-unavailable", "1", "--yes");
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.err()).contains("Press Enter when w-4 may serve again");
        assertThat(fleet.state("w-4")).isEqualTo("ACTIVE");
    }

    @Test
    void fleet_withoutBatches_staysDrained() {
        fleet.with("w-6", "a", PEER_ADMIN_STATE_CORDONED, 1);
        Cli.Result result = drain("-l", "zone=a", "--yes", "-o", "name");
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out()).isEqualTo("w-1\nw-2\nw-3\nw-5\nw-6\n");
        assertThat(fleet.state("w-6")).isEqualTo("DRAINED");
    }

    @Test
    void fleet_dryRun_changesNothing() {
        Cli.Result result = drain("-l", "zone=a", "--max-unavailable", "2", "--dry-run");
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out().lines())
                .containsExactly(
                        "dry run, would drain and return to service w-1, w-2",
                        "dry run, would drain and return to service w-3");
        assertThat(fleet.state("w-1")).isEqualTo("ACTIVE");
    }

    @ParameterizedTest
    @CsvSource({
        "'--yes',--selector",
        "'w-1 -l zone=a --yes',either a peer id or --selector",
        "'w-1 --max-unavailable 2 --yes',--selector",
        "'-l zone=a --max-unavailable 2 --yes',--exec",
        "'-l zone=a --complete --yes',--complete",
        "'-l zone=a --request-id x --yes',one change",
        "'-l zone=a --exec true --then-wait --yes',either --exec or --then-wait"
    })
    void contradictions_areRefused(String arguments, String expected) {
        Cli.Result result = drain(arguments.split(" "));
        assertThat(result.exitCode()).as(result.err()).isEqualTo(2);
        assertThat(result.err()).contains(expected);
        assertThat(registry.calls()).isEmpty();
    }

    @Test
    void fleet_thatNobodyFits_isNotFound() {
        assertThat(drain("-l", "zone=nowhere", "--yes").exitCode()).isEqualTo(4);
    }

    @Test
    void drain_interrupted_goesOn_andSaysSo() throws Exception {
        fleet.stuck();
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "io.omnirelay.cli.Main",
                        "mesh",
                        "peers",
                        "drain",
                        "w-1",
                        "--yes",
                        "--context",
                        registry.context().toString())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (BufferedReader err = process.errorReader()) {
            String line = err.readLine();
            while (line != null && !line.contains("draining w-1 [")) {
                line = err.readLine();
            }
            assertThat(line).as("the line of progress").isNotNull();
            // Unlike Process.destroy, this leaves its output open.
            process.toHandle().destroy();
            assertThat(err.lines()).anyMatch(text -> text.contains("The drain of w-1 continues"));
            assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
            assertThat(process.exitValue()).isEqualTo(130);
        } finally {
            process.destroyForcibly();
        }
    }
}
