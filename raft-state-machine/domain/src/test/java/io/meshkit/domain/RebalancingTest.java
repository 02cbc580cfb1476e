package io.meshkit.domain;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.util.Durations;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.ServiceRules;
import io.meshkit.domain.peers.PeerKind;
import io.meshkit.domain.query.ReadMemory;
import io.meshkit.domain.rebalance.RebalanceStatuses;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.ApproveRebalancePlanRequest;
import io.meshkit.v1.CancelRebalancePlanRequest;
import io.meshkit.v1.ClaimShardsRequest;
import io.meshkit.v1.CreateRebalancePlanRequest;
import io.meshkit.v1.ListRebalancePlansRequest;
import io.meshkit.v1.ListRebalancePlansResponse;
import io.meshkit.v1.ListRebalanceStatusRequest;
import io.meshkit.v1.ListRebalanceStatusResponse;
import io.meshkit.v1.MaintenanceWindow;
import io.meshkit.v1.OwnerSource;
import io.meshkit.v1.PauseRebalancePlanRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerAdminState;
import io.meshkit.v1.PeerHealth;
import io.meshkit.v1.PutRebalancePolicyRequest;
import io.meshkit.v1.RebalanceMode;
import io.meshkit.v1.RebalanceMove;
import io.meshkit.v1.RebalancePlan;
import io.meshkit.v1.RebalancePlanState;
import io.meshkit.v1.RebalancePolicy;
import io.meshkit.v1.RebalanceState;
import io.meshkit.v1.ResumeRebalancePlanRequest;
import io.meshkit.v1.RollbackRebalancePlanRequest;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardReport;
import io.meshkit.v1.ShardWorkState;
import io.meshkit.v1.SimulatedLoad;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The leader's rebalancer and its plans, with workers that do as they are told. */
class RebalancingTest {
    private static final long WHILE = 60_000;

    private final ShardFleet fleet = new ShardFleet();
    private final Registry registry = fleet.registry;

    @AfterEach
    void close() {
        fleet.close();
    }

    private void policy(RebalancePolicy.Builder policy) {
        assertThat(registry.mutate(PutRebalancePolicyRequest.newBuilder()
                                .setRebalancePolicy(policy.setNamespace(ShardFleet.NS))
                                .build())
                        .error())
                .isNull();
    }

    private List<RebalancePlan> plans() {
        return registry.query(ListRebalancePlansRequest.getDefaultInstance(), ListRebalancePlansResponse.class)
                .getRebalancePlansList();
    }

    private RebalancePlan onlyPlan() {
        assertThat(plans()).hasSize(1);
        return plans().getFirst();
    }

    private RebalanceState state() {
        return registry.query(
                        ListRebalanceStatusRequest.newBuilder()
                                .setNamespace(ShardFleet.NS)
                                .build(),
                        ListRebalanceStatusResponse.class)
                .getStatuses(0)
                .getState();
    }

    @Test
    void newShardsWaitForWorkersThatStartTogether() {
        fleet.shards(30).start("a");
        assertThat(fleet.lead()).isFalse();
        registry.nowMs += 1_000;
        fleet.start("b", "c").settleFor(5_000);
        assertThat(fleet.owned()).containsOnlyKeys("a", "b", "c").containsValue(10);
        assertThat(fleet.all()).allMatch(fleet::isHeld);
        assertThat(plans()).isEmpty();
        assertThat(state()).isEqualTo(RebalanceState.REBALANCE_STATE_STEADY);
    }

    @Test
    void onlyTheShardsOfADeadWorkerMove() {
        fleet.shards(100).start("a", "b", "c", "d", "e").settleFor(WHILE);
        List<Shard> before = fleet.all();
        fleet.die("c");
        fleet.settle();
        List<Shard> after = fleet.all();
        for (int i = 0; i < before.size(); i++) {
            String owner = before.get(i).getOwnerNodeId();
            if (!owner.equals("c")) {
                assertThat(after.get(i).getOwnerNodeId()).isEqualTo(owner);
            }
        }
        assertThat(fleet.owned()).doesNotContainKey("c").containsValue(25);
        assertThat(after).allMatch(fleet::isHeld);
    }

    @Test
    void shardsStayWithTheLastWorkerUntilItsPeerHasLeft() {
        fleet.shards(5).start("a").settleFor(WHILE);
        fleet.die("a");
        fleet.settle();
        assertThat(fleet.owned()).containsEntry("a", 5);
        assertThat(fleet.all()).noneMatch(Shard::hasHolder);
        assertThat(state()).isEqualTo(RebalanceState.REBALANCE_STATE_FAILED);
        registry.mutate(Make.leave("a", 0));
        fleet.settle();
        assertThat(fleet.owned()).containsOnlyKeys("");
    }

    @Test
    void unownedShardInManualMode_isAFailureOnceAWorkerWaits_untilAPlanNamesIt() {
        fleet.shards(1);
        assertThat(state()).isEqualTo(RebalanceState.REBALANCE_STATE_STEADY);
        policy(RebalancePolicy.newBuilder().setMode(RebalanceMode.REBALANCE_MODE_MANUAL));
        assertThat(state()).isEqualTo(RebalanceState.REBALANCE_STATE_STEADY);

        fleet.start("a").settleFor(WHILE);
        assertThat(state()).isEqualTo(RebalanceState.REBALANCE_STATE_FAILED);

        approve(plan(move("s0000", "a")));
        fleet.settleFor(WHILE);
        assertThat(fleet.all()).allMatch(fleet::isHeld);
        assertThat(state()).isNotEqualTo(RebalanceState.REBALANCE_STATE_FAILED);
    }

    @Test
    void newWorkerGetsItsPartByPlan() {
        fleet.shards(100).start("a", "b", "c", "d").settleFor(WHILE);
        fleet.start("e").settle();
        assertThat(fleet.owned()).doesNotContainKey("e");
        assertThat(state()).isEqualTo(RebalanceState.REBALANCE_STATE_INVESTIGATING);
        fleet.settleFor(5 * WHILE);
        assertThat(fleet.owned().get("e")).isBetween(19, 20);
        assertThat(plans()).allMatch(plan -> plan.getState() == RebalancePlanState.REBALANCE_PLAN_STATE_COMPLETED);
        assertThat(plans().stream().mapToInt(RebalancePlan::getMovesCount).sum())
                .isLessThanOrEqualTo(20);
        assertThat(plans().getFirst().getMovesList())
                .singleElement()
                .matches(move -> move.getReason().contains("on trial"));
        assertThat(plans().getLast().getMoves(0).getReason()).contains("more than its share");
    }

    @Test
    void workersThatStartOneAfterAnotherHaveTheirPartWithinSeconds() {
        fleet.shards(64).start("a").settleFor(3_000);
        for (String worker : List.of("b", "c", "d")) {
            registry.nowMs += 1;
            fleet.start(worker).settleFor(3_000);
        }
        assertThat(fleet.owned()).containsOnlyKeys("a", "b", "c", "d");
        assertThat(fleet.owned().values()).allMatch(count -> count >= 14 && count <= 18);
    }

    @Test
    void shardsThatTheirOwnerDoesNotHoldFailTheNamespace() {
        fleet.shards(16).start("a", "b");
        fleet.processes.get("b").stuck = true;
        fleet.settleFor(5_000);
        assertThat(state()).isEqualTo(RebalanceState.REBALANCE_STATE_FAILED);
        assertThat(fleet.status.getDetail()).contains("8 shards are unserved").endsWith("worker b");

        fleet.processes.get("b").stuck = false;
        fleet.settle();
        assertThat(state()).isEqualTo(RebalanceState.REBALANCE_STATE_STEADY);
    }

    @Test
    void handoverThatOutlastsTheMoveTimeoutFailsTheNamespace() {
        fleet.shards(16).start("a", "b").settleFor(WHILE);
        fleet.processes.get("b").stuck = true;
        registry.mutate(Make.drain("b").toBuilder().setHandOver(true).build());
        fleet.settleFor(WHILE / 2);
        assertThat(fleet.status.getState()).isEqualTo(RebalanceState.REBALANCE_STATE_DRAINING);

        fleet.settleFor(WHILE);
        assertThat(state()).isEqualTo(RebalanceState.REBALANCE_STATE_FAILED);
        assertThat(fleet.status.getDetail()).startsWith("worker b has not handed over shard");

        fleet.processes.get("b").stuck = false;
        fleet.settle();
        assertThat(state()).isEqualTo(RebalanceState.REBALANCE_STATE_STEADY);
    }

    @Test
    void statusNamesAReleaseThatItsWorkerReportsAsSlow() {
        registry.atNewestLevel();
        fleet.shards(16).start("a", "b").settleFor(WHILE);
        fleet.processes.get("b").stuck = true;
        registry.mutate(Make.drain("b").toBuilder().setHandOver(true).build());
        fleet.settleFor(5_000);
        assertThat(fleet.status.hasOldestRelease()).isFalse();
        Shard shard = fleet.all().stream()
                .filter(each -> each.getHolder().getNodeId().equals("b")
                        && each.getOwnerNodeId().equals("a"))
                .findFirst()
                .orElseThrow();

        registry.mutate(ClaimShardsRequest.newBuilder()
                .setNamespace(shard.getNamespace())
                .setNodeId("b")
                .setLeaseId(shard.getHolder().getLeaseId())
                .addReports(ShardReport.newBuilder()
                        .setShardId(shard.getShardId())
                        .setEpoch(shard.getHolder().getEpoch())
                        .setState(ShardWorkState.SHARD_WORK_STATE_RELEASING))
                .build());
        fleet.settleFor(1_000);

        assertThat(fleet.status.getOldestRelease().getShardId()).isEqualTo(shard.getShardId());
        assertThat(fleet.status.getOldestRelease().getNodeId()).isEqualTo("b");
    }

    @Test
    void planThatIsWaitingDoesNotHideAnOverdueHandover() {
        policy(RebalancePolicy.newBuilder()
                .setMode(RebalanceMode.REBALANCE_MODE_APPROVAL)
                .setMovesPerHourMax(1));
        fleet.shards(16).start("a", "b").settleFor(5_000);
        approve(plan(fleet.all().stream()
                .filter(shard -> shard.getOwnerNodeId().equals("a"))
                .map(shard -> move(shard.getShardId(), "b"))
                .limit(2)
                .toArray(RebalanceMove.Builder[]::new)));
        fleet.settle();
        assertThat(state()).isEqualTo(RebalanceState.REBALANCE_STATE_EXECUTING);

        fleet.processes.get("b").stuck = true;
        registry.mutate(Make.drain("b").toBuilder().setHandOver(true).build());
        fleet.settleFor(2 * WHILE);

        assertThat(onlyPlan().getState()).isEqualTo(RebalancePlanState.REBALANCE_PLAN_STATE_EXECUTING);
        assertThat(fleet.status.getDetail()).startsWith("worker b has not handed over shard");
    }

    @Test
    void replacementOfAWorkerThatStoppedCleanlyGetsItsShareWithinSeconds() {
        fleet.shards(16).start("a").settleFor(WHILE);
        fleet.start("b1").settleFor(3_000).leave("b1");
        registry.mutate(Make.leave("b1", 0));
        fleet.settle().start("b2").settleFor(15_000);
        assertThat(fleet.owned()).containsEntry("b2", 8);
    }

    @Test
    void policyThatSetsThePaceAndTheSizeOfPlansAlsoHoldsForNewWorkers() {
        policy(RebalancePolicy.newBuilder().setCooldown(Times.duration(30_000)).setPlanPercentMax(10));
        fleet.shards(100).start("a", "b", "c", "d").settleFor(WHILE);
        fleet.start("e").settleFor(5_000);
        assertThat(plans()).isEmpty();

        fleet.settleFor(5 * WHILE);
        assertThat(fleet.owned().get("e")).isBetween(19, 20);
        assertThat(plans()).allMatch(plan -> plan.getMovesCount() <= 10);
    }

    @Test
    void upsertWithoutAnOwnerLeavesAShardWithItsWorker() {
        fleet.shards(4).start("a", "b").settleFor(WHILE);
        Shard before = fleet.all().getFirst();
        Shard declared = Shard.newBuilder()
                .setNamespace(ShardFleet.NS)
                .setShardId(before.getShardId())
                .build();

        registry.mutate(Make.upsert(declared));
        assertThat(fleet.shard(before.getShardId())).isEqualTo(before);

        registry.mutate(Make.upsert(declared.toBuilder().setCapacityHint(2).build()));
        Shard after = fleet.shard(before.getShardId());
        assertThat(after.getCapacityHint()).isEqualTo(2);
        assertThat(after.getOwnerNodeId()).isEqualTo(before.getOwnerNodeId());
        assertThat(after.getOwnerEpoch()).isEqualTo(before.getOwnerEpoch());
    }

    @Test
    void drainMovesAllAtOnceAndEnds() {
        fleet.shards(40).start("a", "b", "c", "d").settleFor(WHILE);
        registry.mutate(Make.drain("b").toBuilder().setHandOver(true).build());
        assertThat(state()).isEqualTo(RebalanceState.REBALANCE_STATE_DRAINING);
        fleet.settle();
        assertThat(fleet.owned()).doesNotContainKey("b");
        Peer drained = PeerKind.PEER.get(registry.store, PeerKind.PEER.ref("b"));
        assertThat(drained.getAdminState()).isEqualTo(PeerAdminState.PEER_ADMIN_STATE_DRAINED);
        assertThat(drained.getHandsOver()).isFalse();
    }

    @Test
    void peersWithoutWorkersAreDrainedToTheirLike() {
        for (String id : List.of("a", "b", "c")) {
            registry.mutate(
                    Make.register(Peer.newBuilder().setId(id).setRole("store").build()));
        }
        registry.mutate(
                Make.register(Peer.newBuilder().setId("gate").setRole("gateway").build()));
        registry.mutate(Make.register(Peer.newBuilder()
                .setId("far")
                .setRole("store")
                .setRegion("elsewhere")
                .build()));
        for (int i = 0; i < 6; i++) {
            registry.mutate(Make.shard(ShardFleet.NS, "s" + i, i % 2 == 0 ? "a" : "b"));
        }
        fleet.settle();
        assertThat(fleet.owned()).containsEntry("a", 3).containsEntry("b", 3);
        registry.mutate(Make.drain("a").toBuilder().setHandOver(true).build());
        fleet.settle();
        assertThat(fleet.owned()).containsOnlyKeys("b", "c").containsValue(3);
    }

    @Test
    void plansWaitForApprovalAndAreSteered() {
        policy(RebalancePolicy.newBuilder()
                .setMode(RebalanceMode.REBALANCE_MODE_APPROVAL)
                .setPlanPercentMax(100)
                .setInFlightMax(2)
                .setInFlightPerNodeMax(2));
        fleet.shards(40).start("a", "b").settleFor(5_000);
        fleet.start("c").settleFor(WHILE);
        String id = onlyPlan().getId();
        assertThat(onlyPlan().getState()).isEqualTo(RebalancePlanState.REBALANCE_PLAN_STATE_PENDING);
        assertThat(state()).isEqualTo(RebalanceState.REBALANCE_STATE_PLAN_PENDING);
        assertThat(fleet.owned()).doesNotContainKey("c");

        registry.mutate(ApproveRebalancePlanRequest.newBuilder().setId(id).build());
        fleet.lead();
        assertThat(moves(RebalanceMove.State.MOVING)).isEqualTo(2);
        registry.mutate(PauseRebalancePlanRequest.newBuilder().setId(id).build());
        fleet.settle();
        assertThat(moves(RebalanceMove.State.DONE)).isEqualTo(2);
        assertThat(moves(RebalanceMove.State.MOVING)).isZero();
        registry.mutate(ResumeRebalancePlanRequest.newBuilder().setId(id).build());
        fleet.settle();
        assertThat(onlyPlan().getState()).isEqualTo(RebalancePlanState.REBALANCE_PLAN_STATE_COMPLETED);
        assertThat(fleet.owned().get("c")).isBetween(12, 13);
        assertThat(state()).isEqualTo(RebalanceState.REBALANCE_STATE_COMPLETED);

        Registry.Answer back = registry.mutate(
                RollbackRebalancePlanRequest.newBuilder().setId(id).build());
        assertThat(back.<RebalancePlan>record("rebalance_plan").getRollbackOf()).isEqualTo(id);
        fleet.settle();
        assertThat(fleet.owned()).doesNotContainKey("c").containsEntry("a", 20).containsEntry("b", 20);
    }

    private long moves(RebalanceMove.State state) {
        return onlyPlan().getMovesList().stream()
                .filter(move -> move.getState() == state)
                .count();
    }

    @Test
    void holderThatDoesNotReleaseKeepsItsShard() {
        policy(RebalancePolicy.newBuilder().setMoveTimeout(Durations.fromSeconds(30)));
        fleet.shards(2).start("a", "b").settleFor(5_000);
        String shard = fleet.all().getFirst().getShardId();
        String from = fleet.all().getFirst().getOwnerNodeId();
        String to = from.equals("a") ? "b" : "a";
        fleet.processes.get(from).stuck = true;
        approve(plan(move(shard, to)));
        fleet.settleFor(100_000);
        RebalancePlan plan = onlyPlan();
        assertThat(plan.getState()).isEqualTo(RebalancePlanState.REBALANCE_PLAN_STATE_FAILED);
        assertThat(plan.getMoves(0).getDetail()).contains("did not let go");
        assertThat(plan.getMoves(0).getAttempts()).isEqualTo(2);
        assertThat(fleet.shard(shard).getOwnerNodeId()).isEqualTo(from);
        assertThat(fleet.isHeld(fleet.shard(shard))).isTrue();
    }

    @Test
    void planDoesNotGoOnToANodeThatIsExcludedMeanwhile() {
        fleet.shards(4).start("a", "b").settleFor(5_000);
        Shard ofA = fleet.all().stream()
                .filter(shard -> shard.getOwnerNodeId().equals("a"))
                .findFirst()
                .orElseThrow();
        String id = plan(move(ofA.getShardId(), "b"));
        registry.mutate(Make.cordon("b"));
        approve(id);
        fleet.settle();
        assertThat(onlyPlan().getMoves(0).getState()).isEqualTo(RebalanceMove.State.SKIPPED);
        assertThat(onlyPlan().getMoves(0).getDetail()).contains("b is cordoned");
        assertThat(fleet.shard(ofA.getShardId()).getOwnerNodeId()).isEqualTo("a");
    }

    @Test
    void drainHandsOverTheLeadOfShards() {
        for (String id : List.of("a", "b", "leader")) {
            registry.mutate(Make.register(id));
        }
        registry.mutate(Make.upsert(Shard.newBuilder()
                .setNamespace(ShardFleet.NS)
                .setShardId("s")
                .setOwnerNodeId("a")
                .setLeaderId("leader")
                .build()));
        registry.mutate(Make.drain("leader").toBuilder().setHandOver(true).build());
        fleet.settle();
        assertThat(fleet.shard("s").getLeaderId()).isEqualTo("a");
        assertThat(PeerKind.PEER
                        .get(registry.store, PeerKind.PEER.ref("leader"))
                        .getAdminState())
                .isEqualTo(PeerAdminState.PEER_ADMIN_STATE_DRAINED);
    }

    @Test
    void planForBalanceEndsWhenTheLoadIsEvenMeanwhile() {
        policy(RebalancePolicy.newBuilder()
                .setMode(RebalanceMode.REBALANCE_MODE_APPROVAL)
                .setPlanPercentMax(100));
        fleet.shards(40).start("a", "b").settleFor(5_000);
        fleet.start("c").settleFor(2 * WHILE);
        // Everything of a goes to c, because a has run for too long to make other workers suspect.
        fleet.die("a");
        approve(onlyPlan().getId());
        fleet.settle();
        assertThat(fleet.owned()).containsEntry("b", 20).containsEntry("c", 20);
        assertThat(onlyPlan().getState()).isEqualTo(RebalancePlanState.REBALANCE_PLAN_STATE_COMPLETED);
    }

    @Test
    void strainedWorkerGetsLess() {
        fleet.shards(90).start("a", "b", "c").settleFor(5_000);
        registry.mutate(Make.updatePeer(
                Peer.newBuilder()
                        .setId("b")
                        .setHealth(PeerHealth.newBuilder().setPending(5_000).setBackpressure(0.8))
                        .build(),
                "health"));
        fleet.settleFor(5 * WHILE);
        assertThat(fleet.owned().get("b")).isBetween(18, 24);
        assertThat(fleet.owned().get("a")).isBetween(32, 37);
    }

    private String plan(RebalanceMove.Builder... moves) {
        Registry.Answer made = registry.mutate(CreateRebalancePlanRequest.newBuilder()
                .setNamespace(ShardFleet.NS)
                .addAllMoves(Stream.of(moves).map(RebalanceMove.Builder::build).toList())
                .build());
        assertThat(made.error()).isNull();
        return made.<RebalancePlan>record("rebalance_plan").getId();
    }

    private void approve(String id) {
        assertThat(registry.mutate(ApproveRebalancePlanRequest.newBuilder()
                                .setId(id)
                                .build())
                        .error())
                .isNull();
    }

    private static RebalanceMove.Builder move(String shard, String to) {
        return RebalanceMove.newBuilder().setShardId(shard).setToNodeId(to);
    }

    @Test
    void refusalsSayWhatToDo() {
        fleet.shards(4).start("a", "b").settleFor(5_000);
        refused(create(move("nobody", "a")), ErrorCode.PRECONDITION_FAILED, "shard orders/nobody does not exist");
        refused(
                create(move("s0000", "zzz")),
                ErrorCode.PRECONDITION_FAILED,
                "s0000 to peer zzz: the peer is not registered");
        refused(
                CreateRebalancePlanRequest.newBuilder()
                        .setNamespace(ShardFleet.NS)
                        .build(),
                ErrorCode.PRECONDITION_FAILED,
                "no shard that has an owner needs to move");
        refused(
                ApproveRebalancePlanRequest.newBuilder().setId("plan-7").build(),
                ErrorCode.INVALID_REQUEST,
                "invalid plan id");
        refused(ApproveRebalancePlanRequest.newBuilder().setId("orders.7").build(), ErrorCode.NOT_FOUND, "orders.7");
        String owner = fleet.shard("s0000").getOwnerNodeId();
        String other = owner.equals("a") ? "b" : "a";
        String id = plan(move("s0000", other));
        refused(create(move("s0001", "a")), ErrorCode.PRECONDITION_FAILED, "unfinished plan " + id);
        registry.mutate(Make.assign(ShardFleet.NS, "s0000", other));
        refused(
                ApproveRebalancePlanRequest.newBuilder().setId(id).build(),
                ErrorCode.PRECONDITION_FAILED,
                "out of date");
        registry.mutate(CancelRebalancePlanRequest.newBuilder().setId(id).build());
        refused(
                PauseRebalancePlanRequest.newBuilder().setId(id).build(),
                ErrorCode.PRECONDITION_FAILED,
                "is cancelled and cannot be paused");
        refused(policyRequest(RebalancePolicy.newBuilder().setStrategyId("best")), ErrorCode.INVALID_REQUEST, "best");
        refused(
                policyRequest(
                        RebalancePolicy.newBuilder().addPreferredNodes("a").addExcludedNodes("a")),
                ErrorCode.INVALID_REQUEST,
                "both preferred and excluded: a");
        refused(
                policyRequest(RebalancePolicy.newBuilder().putScorerWeights("lod", 1)),
                ErrorCode.INVALID_REQUEST,
                "unknown scorer 'lod'");
        refused(
                policyRequest(RebalancePolicy.newBuilder()
                        .addWindows(MaintenanceWindow.newBuilder().setStart("25:00"))),
                ErrorCode.INVALID_REQUEST,
                "invalid start time '25:00'");
        refused(
                policyRequest(RebalancePolicy.newBuilder().setPeerSelector("tier=a")),
                ErrorCode.INVALID_REQUEST,
                "Set owners to PEERS");
        refused(
                policyRequest(RebalancePolicy.newBuilder().addPeerRoles("a")),
                ErrorCode.INVALID_REQUEST,
                "peerRoles is set");
    }

    @Test
    void peersOfOtherTeams_areNoCandidates_byTheirLabelsOrTheirRole() {
        for (String team : List.of("a", "b")) {
            for (String role : List.of("worker", team)) {
                Peer.Builder peer = Peer.newBuilder().setId(role + "-" + team).setRole(role);
                peer.getMetaBuilder().putLabels(ServiceRules.NAMESPACE_LABEL, team);
                registry.mutate(Make.register(peer.build()));
            }
        }
        registry.mutate(Make.shard(ShardFleet.NS, "s", "worker-a"));
        assertThat(candidates()).containsExactly("worker-a");

        registry.mutate(policyRequest(RebalancePolicy.newBuilder()
                .setOwners(OwnerSource.OWNER_SOURCE_PEERS)
                .setPeerSelector(ServiceRules.NAMESPACE_LABEL)
                .addPeerRoles("a")));
        assertThat(candidates()).containsExactly("a-a", "worker-a");
    }

    private List<String> candidates() {
        return RebalanceStatuses.compute(registry.store, ShardFleet.NS, ReadMemory.UNLIMITED)
                .getFirst()
                .getLoadsList()
                .stream()
                .map(SimulatedLoad::getNodeId)
                .toList();
    }

    private static Message create(RebalanceMove.Builder move) {
        return CreateRebalancePlanRequest.newBuilder()
                .setNamespace(ShardFleet.NS)
                .addMoves(move)
                .build();
    }

    private static Message policyRequest(RebalancePolicy.Builder policy) {
        return PutRebalancePolicyRequest.newBuilder()
                .setRebalancePolicy(policy.setNamespace(ShardFleet.NS))
                .build();
    }

    private void refused(Message request, ErrorCode code, String says) {
        Registry.Answer answer = registry.mutate(request);
        assertThat(answer.isRejected()).as("%s", answer.response()).isTrue();
        assertThat(answer.code()).as(answer.error().getMessage()).isEqualTo(code);
        assertThat(answer.error().getMessage() + " | " + answer.error().getHint())
                .contains(says);
        assertThat(answer.error().getHint()).isNotEmpty();
    }

    @Test
    void balancingWaitsForItsWindowAndRepairDoesNot() {
        // The test begins on a Tuesday at 22:13 UTC.
        policy(RebalancePolicy.newBuilder()
                .setOwners(OwnerSource.OWNER_SOURCE_WORKERS)
                .addWindows(MaintenanceWindow.newBuilder()
                        .addDays("wed")
                        .setStart("02:00")
                        .setLength(Durations.fromHours(1))));
        fleet.shards(40).start("a", "b", "d").settleFor(5_000);
        fleet.start("c").settleFor(5 * WHILE);
        assertThat(fleet.owned()).doesNotContainKey("c");
        fleet.die("d");
        fleet.settle();
        assertThat(fleet.owned()).containsKey("c").doesNotContainKey("d");
        fleet.die("c");
        fleet.settle();
        fleet.start("e").settleFor(WHILE);
        assertThat(fleet.owned()).doesNotContainKey("e");
        registry.nowMs += 4 * 3_600_000L;
        fleet.settleFor(WHILE);
        assertThat(fleet.owned()).containsKey("e");
    }
}
