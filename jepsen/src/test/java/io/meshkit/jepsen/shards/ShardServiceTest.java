package io.meshkit.jepsen.shards;

import static io.meshkit.jepsen.shards.ShardWorld.NAMESPACE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.FieldMask;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.jepsen.shards.SimWorker.Health;
import io.meshkit.testing.Slow;
import io.meshkit.v1.ApproveRebalancePlanRequest;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.ClusterChoice;
import io.meshkit.v1.ClusterState;
import io.meshkit.v1.CreateClusterRequest;
import io.meshkit.v1.DemoteClusterRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.OwnerSource;
import io.meshkit.v1.PromoteClusterRequest;
import io.meshkit.v1.PutRebalancePolicyRequest;
import io.meshkit.v1.RebalanceMode;
import io.meshkit.v1.RebalancePolicy;
import io.meshkit.v1.RebalanceState;
import io.meshkit.v1.UpdateClusterRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The cases that docs/guides/owning-shards.md describes, with default settings. All times are virtual. */
@Slow
class ShardServiceTest {
    private ShardWorld world = new ShardWorld(1);

    @AfterEach
    void close() {
        world.close();
    }

    private void startFleet(int workerCount, int shardCount, Consumer<SimWorker> settings) {
        IntStream.range(0, workerCount)
                .forEach(i -> world.worker("w" + i).with(settings).start());
        world.passSeconds(1);
        world.createShards(NAMESPACE, shardCount);
        world.passSeconds(120);
        assertThat(world.servers()).hasSize(shardCount);
        world.resetCounts();
    }

    private void startFleet(int workerCount, int shardCount) {
        startFleet(workerCount, shardCount, _ -> {});
    }

    @ParameterizedTest
    @EnumSource(names = {"THROWS", "HANGS"})
    void sickWorker_losesItsShards_andGetsNoMoreUntilItHasProvedItself(Health health) {
        startFleet(3, 64);
        SimWorker sick =
                world.worker("sick").with(worker -> worker.health = health).start();
        world.passSeconds(60);

        assertThat(world.servers()).hasSize(64);
        assertThat(world.status().getFailingNodeIdsList()).containsExactly("sick");
        assertThat(world.status().getDetail())
                .contains(health == Health.THROWS ? "wrong password" : "has not finished after 30");
        for (int second = 0; second < 1_200; second++) {
            world.passSeconds(1);
            assertThat(world.servers().size()).isGreaterThanOrEqualTo(63);
        }
        assertThat(world.idleSecondsMax()).isBetween(0.0, 45.0);

        sick.heal();
        world.passSeconds(900);
        assertThat(world.servedCounts().get("sick")).isBetween(15L, 17L);
        assertThat(world.status().getState()).isEqualTo(RebalanceState.REBALANCE_STATE_STEADY);
    }

    @ParameterizedTest
    @EnumSource(names = {"THROWS", "HANGS"})
    void workerThatIsSickFromTheStart_losesItsShards(Health health) {
        world.worker("healthy").start();
        world.worker("sick").with(worker -> worker.health = health).start();
        world.createShards(NAMESPACE, 64);
        world.passSeconds(60);

        assertThat(world.servedCounts()).isEqualTo(Map.of("healthy", 64L));
    }

    @Test
    void startThatHangsBeyondItsLease_isReportedUnderTheNextOne() {
        SimWorker sick = world.worker("sick")
                .with(worker -> worker.health = Health.HANGS)
                .start();
        world.createShards(NAMESPACE, 1);
        world.passSeconds(60);
        sick.process.pause(12_000);
        world.passSeconds(60);
        world.worker("healthy").start();
        world.passSeconds(60);

        assertThat(world.servedCounts()).isEqualTo(Map.of("healthy", 1L));
    }

    /** The trial ends before the lease shows the crash, so the dead worker is assigned the closing worker's shards. */
    @Test
    void workerThatDiesLateInItsTrial_costsOnlyItsOwnShard() {
        startFleet(4, 64);
        world.keepsIds = false;
        SimWorker doomed = world.worker("doomed").start();
        world.passSeconds(1);
        world.workers.getFirst().stop();
        world.passSeconds(9);
        world.kill(doomed);
        for (int second = 0; second < 30; second++) {
            world.passSeconds(1);
            assertThat(world.servers().size()).isGreaterThanOrEqualTo(63);
        }
        assertThat(world.registry.moveReasons).noneMatch(reason -> reason.contains("has no worker"));
    }

    @Test
    void movesAndWaits_haveReasons() {
        startFleet(3, 64);
        world.keepsIds = false;
        world.registry.moveReasons.clear();
        world.worker("new").start();
        world.passSeconds(5);
        assertThat(world.status().getState()).isEqualTo(RebalanceState.REBALANCE_STATE_INVESTIGATING);
        assertThat(world.status().getDetail()).contains("worker new is on trial, and must serve a shard for 10s");

        world.passSeconds(120);
        world.workers.get(0).stop();
        world.kill(world.workers.get(1));
        world.worker("sick").with(worker -> worker.health = Health.THROWS).start();
        world.passSeconds(120);
        assertThat(String.join("\n", world.registry.moveReasons))
                .containsPattern("plan orders.\\d+: the owner has more than its share")
                .contains(
                        "the new owner is on trial with one shard",
                        "its owner w0 has a worker that is shutting down",
                        "the lease of worker w1 has expired",
                        "worker sick failed to start it");

        world.worker("broken").with(worker -> worker.health = Health.CRASHES).start();
        world.passSeconds(60);
        assertThat(world.status().getState()).isEqualTo(RebalanceState.REBALANCE_STATE_INVESTIGATING);
        assertThat(world.status().getDetail()).containsPattern("waiting until .*crashed soon after taking a shard");
    }

    @Test
    void startsFailEverywhere_shardsDoNotCircle_andServiceResumes() {
        world.isDatabaseDown = true;
        IntStream.range(0, 4).forEach(i -> world.worker("w" + i).start());
        world.createShards(NAMESPACE, 64);
        world.passSeconds(1_800);

        assertThat(world.registry.moveCount).isLessThanOrEqualTo(16);
        assertThat(world.status().getState()).isEqualTo(RebalanceState.REBALANCE_STATE_FAILED);
        assertThat(world.status().getDetail()).contains("the database is down");

        world.isDatabaseDown = false;
        world.resetCounts();
        world.passSeconds(120);
        assertThat(world.idleSecondsMax()).isLessThan(15);
        assertThat(world.servers()).hasSize(64);
        assertThat(world.status().getState()).isEqualTo(RebalanceState.REBALANCE_STATE_STEADY);
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "false, 0", "true, 8000", "false, 8000"})
    void shardThatCrashesItsWorkers_isQuarantined_untilAnOperatorReleasesIt(boolean keepsIds, long crashDelayMs) {
        startFleet(4, 64);
        world.keepsIds = keepsIds;
        world.crashDelayMsByShard.put("s7", crashDelayMs);
        String holder = world.servers().get("orders/s7");
        world.crash(world.liveWorkers().stream()
                .filter(worker -> worker.id.equals(holder))
                .findFirst()
                .orElseThrow());
        world.passSeconds(400);

        assertThat(world.servers()).hasSize(63).doesNotContainKey("orders/s7");
        assertThat(world.crashCount).isLessThanOrEqualTo(7);
        assertThat(world.status().getQuarantinedShardIdsList()).containsExactly("s7");
        assertThat(world.status().getDetail()).contains("omnirelay mesh shards release orders s7");

        world.crashDelayMsByShard.clear();
        world.releaseFromQuarantine("s7");
        world.passSeconds(2);
        assertThat(world.servers()).hasSize(64);
    }

    /** Each round of the search needs a restart and a slow start, because no other worker can try shards meanwhile. */
    @Test
    void shardThatCrashesTheOnlyWorkingWorker_isFoundAlthoughThatOneStartsSlowly() {
        startFleet(1, 24, worker -> {
            worker.prepareMs = 9_000;
            worker.acquireMs = 15_000;
        });
        world.keepsIds = false;
        world.worker("sick").with(worker -> worker.health = Health.HANGS).start();
        world.crashDelayMsByShard.put("s10", 1_000L);
        world.crash(world.workers.getFirst());
        world.passSeconds(900);

        assertThat(world.servers()).hasSize(23);
        assertThat(world.status().getQuarantinedShardIdsList()).containsExactly("s10");
        assertThat(world.crashCount).isLessThanOrEqualTo(7);
    }

    @Test
    void shardThatNoWorkerCanStart_doesNotDisturbTheOthers() {
        world.corruptShards.add("s7");
        IntStream.range(0, 4).forEach(i -> world.worker("w" + i).start());
        world.createShards(NAMESPACE, 64);
        world.passSeconds(10);
        world.resetCounts();
        world.passSeconds(1_800);

        assertThat(world.servers()).hasSize(63);
        assertThat(world.idleSecondsMax()).isLessThan(1);
        assertThat(world.registry.moveCount).isLessThan(30);
        assertThat(world.status().getDetail()).contains("1 shard is failing to start; s7 on worker");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void brokenVersionInACrashLoop_takesOneShardAtATime(boolean keepsIds) {
        startFleet(3, 64);
        world.keepsIds = keepsIds;
        world.worker("broken").with(worker -> worker.health = Health.CRASHES).start();
        world.passSeconds(90);

        for (int second = 0; second < 900; second++) {
            world.passSeconds(1);
            assertThat(world.servers().size()).isGreaterThanOrEqualTo(62);
        }
        assertThat(world.status().getQuarantinedShardIdsList()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void rolloutAfterAnEarlyCrash_doesNotPileTheShardsOnTheOldWorkers(boolean keepsIds) {
        startFleet(10, 200);
        List<SimWorker> oldWorkers = world.liveWorkers();
        SimWorker unlucky = world.worker("unlucky").start();
        world.passSeconds(20);
        world.kill(unlucky);
        world.passSeconds(15);
        world.resetCounts();

        for (SimWorker worker : oldWorkers) {
            worker.stop();
            world.passSeconds(1);
            worker.successor(keepsIds ? worker.id : worker.id + "-next").start();
            world.passSeconds(3);
            // The fair share is 20.
            assertThat(world.servedCounts().values()).allMatch(count -> count <= 45);
        }
        assertThat(world.servers()).hasSize(200);
        assertThat(world.idleSecondsMax()).isLessThan(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void rolloutOfABrokenVersion_leavesTheShardsWithTheOldWorkers(boolean keepsIds) {
        startFleet(6, 60);
        world.keepsIds = keepsIds;
        List<SimWorker> oldWorkers = world.liveWorkers();
        for (int i = 0; i < 5; i++) {
            oldWorkers.get(i).stop();
            world.worker("broken" + i)
                    .with(worker -> worker.health = Health.CRASHES)
                    .start();
            world.passSeconds(120);
        }

        // Each broken worker may have one shard on trial.
        assertThat(world.servedCounts().get("w5")).isGreaterThanOrEqualTo(55);
        assertThat(world.idleSecondsMax()).isLessThan(30);
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 150})
    void shardThatLoadsSlowly_isServedByItsOldHolderMeanwhile(int loadSeconds) {
        startFleet(3, 16);
        world.worker("new")
                .with(worker -> worker.prepareMs = loadSeconds * 1_000L)
                .start();
        world.passSeconds(600);

        assertThat(world.servedCounts()).containsEntry("new", 4L);
        assertThat(world.registry.moveCount).isEqualTo(4);
        assertThat(world.idleSecondsMax()).isLessThan(1);
    }

    @Test
    void handoverThatTakesMinutes_isNotUndone() {
        startFleet(3, 16, worker -> worker.releaseMs = 240_000);
        world.worker("new").start();
        world.passSeconds(900);

        assertThat(world.servedCounts()).containsEntry("new", 4L);
        assertThat(world.registry.moveCount).isEqualTo(4);
        assertThat(world.idleSecondsMax()).isLessThan(1);
    }

    @Test
    void handlerThatAlwaysStartsSlowly_endsUpWithEvenShares() {
        startFleet(3, 16, worker -> worker.acquireMs = 50_000);
        world.worker("new").with(worker -> worker.acquireMs = 50_000).start();
        world.passSeconds(600);

        assertThat(world.servedCounts()).containsEntry("new", 4L);
        assertThat(world.status().getState()).isEqualTo(RebalanceState.REBALANCE_STATE_STEADY);
    }

    private void startInClusters(ClusterState westState) {
        for (String id : List.of("east", "west")) {
            world.registry.call(CreateClusterRequest.newBuilder()
                    .setOptions(ticket())
                    .setCluster(Cluster.newBuilder()
                            .setId(id)
                            .setRegion("us-" + id)
                            .addOwners("ops")
                            .setReady(true)
                            .setState(id.equals("east") ? ClusterState.CLUSTER_STATE_ACTIVE : westState))
                    .build());
            world.worker(id).with(worker -> worker.peer.setClusterId(id)).start();
        }
        world.createShards(NAMESPACE, 32);
        world.passSeconds(60);
        world.resetCounts();
    }

    private static MutationOptions ticket() {
        return MutationOptions.newBuilder()
                .setChangeTicket("OPS-1")
                .setReason("a test")
                .build();
    }

    private void setState(String cluster, ClusterState state) {
        world.registry.call(UpdateClusterRequest.newBuilder()
                .setOptions(ticket())
                .setCluster(Cluster.newBuilder().setId(cluster).setState(state))
                .setUpdateMask(FieldMask.newBuilder().addPaths("state"))
                .build());
    }

    @Test
    void drainingCluster_givesUpItsShards_ifTheyHaveSomewhereToGo() {
        startInClusters(ClusterState.CLUSTER_STATE_ACTIVE);
        assertThat(world.servedCounts()).isEqualTo(Map.of("east", 16L, "west", 16L));

        setState("east", ClusterState.CLUSTER_STATE_DRAINING);
        world.passSeconds(5);
        assertThat(world.servedCounts()).isEqualTo(Map.of("west", 32L));
        assertThat(world.idleSecondsMax()).isLessThan(1);

        setState("east", ClusterState.CLUSTER_STATE_MAINTENANCE);
        world.createShards(NAMESPACE, 40);
        world.passSeconds(5);
        assertThat(world.servedCounts()).isEqualTo(Map.of("west", 40L));

        world.workers.getFirst().stop();
        setState("east", ClusterState.CLUSTER_STATE_DRAINING);
        setState("east", ClusterState.CLUSTER_STATE_PASSIVE);
        world.registry.call(PromoteClusterRequest.newBuilder()
                .setOptions(ticket())
                .setId("east")
                .build());
        setState("west", ClusterState.CLUSTER_STATE_DRAINING);
        world.passSeconds(120);
        assertThat(world.servedCounts()).isEqualTo(Map.of("west", 40L));
    }

    @Test
    void promotedCluster_getsTheShards() {
        startInClusters(ClusterState.CLUSTER_STATE_PASSIVE);
        assertThat(world.servedCounts()).isEqualTo(Map.of("east", 32L));

        world.registry.call(PromoteClusterRequest.newBuilder()
                .setOptions(ticket())
                .setId("west")
                .build());
        world.registry.call(DemoteClusterRequest.newBuilder()
                .setOptions(ticket())
                .setId("east")
                .build());
        world.passSeconds(5);

        assertThat(world.servedCounts()).isEqualTo(Map.of("west", 32L));
        assertThat(world.idleSecondsMax()).isLessThan(1);
    }

    @Test
    void olderPolicy_keepsUsingPassiveClusters_untilItsOwnerOptsIn() {
        world.close();
        world = new ShardWorld(1, FeatureLevel.SHARD_REPORTS - 1);
        putPolicy(RebalancePolicy.newBuilder().setMode(RebalanceMode.REBALANCE_MODE_AUTOMATIC));
        world.registry.raiseLevel(FeatureLevel.SHARD_REPORTS);
        startInClusters(ClusterState.CLUSTER_STATE_PASSIVE);
        putPolicy(RebalancePolicy.newBuilder().setMode(RebalanceMode.REBALANCE_MODE_AUTOMATIC));
        world.passSeconds(300);
        assertThat(world.servedCounts()).isEqualTo(Map.of("east", 16L, "west", 16L));

        putPolicy(RebalancePolicy.newBuilder()
                .setMode(RebalanceMode.REBALANCE_MODE_AUTOMATIC)
                .setClusters(ClusterChoice.CLUSTER_CHOICE_BEST));
        world.passSeconds(5);
        assertThat(world.servedCounts()).isEqualTo(Map.of("east", 32L));
    }

    private void putPolicy(RebalancePolicy.Builder policy) {
        world.registry.call(PutRebalancePolicyRequest.newBuilder()
                .setRebalancePolicy(policy.setNamespace(NAMESPACE).setOwners(OwnerSource.OWNER_SOURCE_WORKERS))
                .build());
    }

    @Test
    void workerThatRestartsWithinItsLease_getsItsShardsBack() {
        startFleet(3, 60);
        Map<String, String> before = world.servers();
        world.crash(world.workers.getFirst());
        world.passSeconds(120);

        assertThat(world.servers()).isEqualTo(before);
        assertThat(world.registry.moveCount).isZero();
        assertThat(world.idleSecondsMax()).isLessThan(13);
    }

    @Test
    void processThatReplacesARunningOneWithItsId_getsItsShards() {
        startFleet(3, 60);
        world.worker("w0").start();
        world.passSeconds(120);

        assertThat(world.servers()).hasSize(60);
        assertThat(world.registry.moveCount).isZero();
        assertThat(world.idleSecondsMax()).isLessThan(3);
    }

    @Test
    void rolloutWithARestartWindow_movesNoShard() {
        startFleet(4, 256, worker -> worker.options = worker.options.withRestartWindow(Duration.ofMinutes(1)));
        for (SimWorker worker : world.liveWorkers()) {
            worker.stop();
            world.passSeconds(10);
            worker.successor(worker.id).start();
            world.passSeconds(10);
        }

        assertThat(world.servers()).hasSize(256);
        assertThat(world.registry.moveCount).isZero();
        assertThat(world.idleSecondsMax()).isLessThan(12);
    }

    @Test
    void workerThatMissesItsRestartWindow_losesItsShards() {
        startFleet(4, 16, worker -> worker.options = worker.options.withRestartWindow(Duration.ofMinutes(1)));
        world.workers.getFirst().stop();
        world.passSeconds(30);
        assertThat(world.status().getDetail()).contains("4 shards are waiting for worker w0 to restart");

        world.passSeconds(35);
        assertThat(world.servers()).hasSize(16);
    }

    @Test
    void smallNamespaces_spreadOverWorkersAndZones() {
        String[] namespaces = IntStream.range(0, 12).mapToObj(i -> "team-" + i).toArray(String[]::new);
        for (String id : List.of("a0", "a1", "a2", "b0", "b1", "b2", "c0", "c1", "c2")) {
            world.worker(id)
                    .with(worker -> worker.peer.setZone(id.substring(0, 1)))
                    .start(namespaces);
        }
        world.passSeconds(1);
        Stream.of(namespaces).forEach(namespace -> world.createShards(namespace, 3));
        world.passSeconds(120);

        assertThat(world.servedCounts())
                .hasSize(9)
                .allSatisfy((_, count) -> assertThat(count).isBetween(2L, 6L));
        Map<String, String> servers = world.servers();
        for (String namespace : namespaces) {
            assertThat(IntStream.range(0, 3)
                            .mapToObj(i -> servers.get(namespace + "/s" + i).charAt(0)))
                    .containsExactlyInAnyOrder('a', 'b', 'c');
        }
    }

    @Test
    void planThatWaitsForApproval_isReplacedWhenItIsObsolete() {
        startFleet(3, 64);
        putPolicy(RebalancePolicy.newBuilder().setMode(RebalanceMode.REBALANCE_MODE_APPROVAL));
        SimWorker gone = world.worker("gone").start();
        world.passSeconds(60);
        String obsoletePlanId = world.status().getPlanId();
        assertThat(world.status().getState()).isEqualTo(RebalanceState.REBALANCE_STATE_PLAN_PENDING);

        gone.stop();
        world.worker("next").start();
        world.passSeconds(60);
        assertThat(world.status().getPlanId()).isNotEqualTo(obsoletePlanId);
        world.registry.call(ApproveRebalancePlanRequest.newBuilder()
                .setId(world.status().getPlanId())
                .build());
        world.passSeconds(10);

        assertThat(world.servedCounts()).containsEntry("next", 16L);
    }

    @Test
    void reports_addFewLogEntries() {
        world.createShards(NAMESPACE, 10_000);
        long before = world.registry.entryCount;
        IntStream.range(0, 4).forEach(i -> world.worker("w" + i).start());
        world.time.pass(Duration.ofSeconds(6));

        assertThat(world.servers()).hasSize(10_000);
        assertThat(world.status().getUnservedShards()).isZero();
        // One entry for each hundred shards covers assigning, claiming and reporting them.
        assertThat(world.registry.entryCount - before).isLessThanOrEqualTo(100);
    }
}
