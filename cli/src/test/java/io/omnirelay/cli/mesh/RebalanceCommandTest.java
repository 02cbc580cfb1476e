package io.omnirelay.cli.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Duration;
import com.google.protobuf.Timestamp;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ApproveRebalancePlanRequest;
import io.meshkit.v1.CreateRebalancePlanRequest;
import io.meshkit.v1.GetRebalancePlanRequest;
import io.meshkit.v1.GetRebalancePlanResponse;
import io.meshkit.v1.ListRebalancePlansResponse;
import io.meshkit.v1.ListRebalanceStatusResponse;
import io.meshkit.v1.MaintenanceWindow;
import io.meshkit.v1.MutationResult;
import io.meshkit.v1.OwnerSource;
import io.meshkit.v1.PauseRebalancePlanRequest;
import io.meshkit.v1.PutRebalancePolicyRequest;
import io.meshkit.v1.RebalanceMode;
import io.meshkit.v1.RebalanceMove;
import io.meshkit.v1.RebalancePlan;
import io.meshkit.v1.RebalancePlanMutationResponse;
import io.meshkit.v1.RebalancePlanState;
import io.meshkit.v1.RebalancePolicy;
import io.meshkit.v1.RebalanceState;
import io.meshkit.v1.RebalanceStatus;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.SimulatedLoad;
import io.meshkit.v1.WatchChange;
import io.meshkit.v1.WatchEvent;
import io.meshkit.v1.WatchEventType;
import io.meshkit.v1.WatchOpened;
import io.meshkit.v1.WatchRequest;
import io.meshkit.v1.WatchResponse;
import io.meshkit.v1.WatchStart;
import io.meshkit.v1.WatchState;
import io.meshkit.v1.WatchSynced;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.FakeRegistry;
import io.omnirelay.cli.Goldens;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class RebalanceCommandTest {
    private static final RebalancePlan PENDING = RebalancePlan.newBuilder()
            .setId("orders.12")
            .setNamespace("orders")
            .setMeta(RecordMeta.newBuilder().setCreateRevision(12).setModRevision(12))
            .setState(RebalancePlanState.REBALANCE_PLAN_STATE_PENDING)
            .addMoves(move("s-1", "w-1", RebalanceMove.State.PENDING))
            .addMoves(move("s-2", "w-1", RebalanceMove.State.PENDING))
            .addLoads(load("w-1", 6, 4))
            .addLoads(load("w-2", 2, 4))
            .setCreatedBy("admin")
            .setCreatedAt(Timestamp.newBuilder().setSeconds(1_780_000_000L))
            .build();

    @TempDir
    Path directory;

    private FakeRegistry registry;
    private Cli cli;

    private static RebalanceMove.Builder move(String shard, String from, RebalanceMove.State state) {
        return RebalanceMove.newBuilder()
                .setShardId(shard)
                .setFromNodeId(from)
                .setToNodeId("w-2")
                .setReason("w-1 has 50 % more than its share")
                .putScores("load", 2.5)
                .putScores("locality", -0.126)
                .setState(state);
    }

    private static SimulatedLoad load(String node, long now, long then) {
        return SimulatedLoad.newBuilder()
                .setNodeId(node)
                .setCurrentShards(now)
                .setProposedShards(then)
                .setFairShards(4)
                .build();
    }

    private static RebalancePlan in(RebalancePlanState state, RebalanceMove.State... moves) {
        RebalancePlan.Builder plan = PENDING.toBuilder().setState(state).clearMoves();
        for (int i = 0; i < moves.length; i++) {
            plan.addMoves(move("s-" + (i + 1), "w-1", moves[i])
                    .setDetail(moves[i] == RebalanceMove.State.FAILED ? "w-1 did not let go within 1m" : ""));
        }
        return state == RebalancePlanState.REBALANCE_PLAN_STATE_EXECUTING
                ? plan.build()
                : plan.setEndedAt(Timestamp.newBuilder().setSeconds(1_780_000_060L))
                        .build();
    }

    @BeforeEach
    void start() throws Exception {
        registry = new FakeRegistry(directory);
        cli = new Cli(directory).with("OMNIRELAY_CONTEXT", registry.context().toString());
        registry.on("CreateRebalancePlan", q -> changed(PENDING));
        registry.on(
                "ApproveRebalancePlan",
                q -> changed(PENDING.toBuilder()
                        .setState(RebalancePlanState.REBALANCE_PLAN_STATE_EXECUTING)
                        .build()));
    }

    @AfterEach
    void stop() throws Exception {
        registry.close();
    }

    private static RebalancePlanMutationResponse changed(RebalancePlan plan) {
        return RebalancePlanMutationResponse.newBuilder()
                .setRebalancePlan(plan)
                .setResult(MutationResult.newBuilder().setChanged(true).setRevision(12))
                .build();
    }

    private void open(RebalancePlan... plans) {
        registry.on(
                "ListRebalancePlans",
                q -> ListRebalancePlansResponse.newBuilder()
                        .addAllRebalancePlans(Arrays.asList(plans))
                        .build());
    }

    private Cli.Result run(String command) {
        return cli.run(command.split(" "));
    }

    private String out(String command) {
        Cli.Result result = run(command);
        assertThat(result.err()).isEmpty();
        assertThat(result.exitCode()).isZero();
        return result.out();
    }

    @Test
    void plan_showsMovesWithTheirReasons_andHowToBegin() {
        Goldens.check(
                "rebalance-plan.txt",
                out("mesh shards rebalance plan orders --move s-1=w-2 --force --reason " + "hot"));
        CreateRebalancePlanRequest request = (CreateRebalancePlanRequest)
                registry.requests("CreateRebalancePlan").getFirst();
        assertThat(request.getNamespace()).isEqualTo("orders");
        assertThat(request.getForce()).isTrue();
        assertThat(request.getMovesList())
                .containsExactly(RebalanceMove.newBuilder()
                        .setShardId("s-1")
                        .setToNodeId("w-2")
                        .setReason("hot")
                        .build());
        assertThat(registry.requests("ApproveRebalancePlan")).isEmpty();
    }

    @Test
    void plan_approve_beginsAtOnce() {
        assertThat(out("mesh shards rebalance plan orders --approve --ticket CHG-7 --request-id mine"))
                .contains("orders.12")
                .contains("executing")
                .doesNotContain("To start it");
        ApproveRebalancePlanRequest request = (ApproveRebalancePlanRequest)
                registry.requests("ApproveRebalancePlan").getFirst();
        assertThat(request.getId()).isEqualTo("orders.12");
        assertThat(request.getOptions().getChangeTicket()).isEqualTo("CHG-7");
        assertThat(request.getOptions().getRequestId()).isEqualTo("mine.approve");
    }

    @Test
    void plan_approve_refused_saysThatThePlanIsThere() {
        registry.on("ApproveRebalancePlan", q -> {
            throw RegistryException.of(ErrorCode.PRECONDITION_FAILED, "policy p asks for an approval", "");
        });
        Cli.Result result = run("mesh shards rebalance plan orders --approve");
        assertThat(result.exitCode()).isEqualTo(6);
        assertThat(result.err()).contains("orders.12 was created").contains("asks for an approval");
    }

    @Test
    void plan_dryRun_approvesNothing() {
        registry.on(
                "CreateRebalancePlan",
                q -> RebalancePlanMutationResponse.newBuilder()
                        .setRebalancePlan(PENDING)
                        .setResult(MutationResult.newBuilder().setChanged(true).setDryRun(true))
                        .build());
        assertThat(out("mesh shards rebalance plan orders --approve --dry-run"))
                .contains("dry run, would change")
                .contains("s-2")
                .doesNotContain("To start it");
        assertThat(registry.requests("ApproveRebalancePlan")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"mesh shards rebalance pause", "mesh shards rebalance pause orders"})
    void change_withoutAnId_meansTheOnlyOpenPlan(String command) {
        open(in(RebalancePlanState.REBALANCE_PLAN_STATE_COMPLETED), PENDING);
        out(command);
        assertThat(((PauseRebalancePlanRequest)
                                registry.requests("PauseRebalancePlan").getFirst())
                        .getId())
                .isEqualTo("orders.12");
    }

    @Test
    void change_withoutAnId_isRefusedUnlessOneIsMeant() {
        open(in(RebalancePlanState.REBALANCE_PLAN_STATE_FAILED));
        assertThat(run("mesh shards rebalance approve orders").exitCode()).isEqualTo(4);
        open(PENDING, PENDING.toBuilder().setId("users.7").build());
        Cli.Result several = run("mesh shards rebalance approve");
        assertThat(several.exitCode()).isEqualTo(2);
        assertThat(several.err()).contains("orders.12, users.7");
        assertThat(registry.requests("ApproveRebalancePlan")).isEmpty();
    }

    @Test
    void status_saysInWordsWhatItWaitsFor() {
        registry.on(
                "ListRebalanceStatus",
                q -> ListRebalanceStatusResponse.newBuilder()
                        .addStatuses(RebalanceStatus.newBuilder()
                                .setNamespace("orders")
                                .setState(RebalanceState.REBALANCE_STATE_PLAN_PENDING)
                                .setDetail("waits for approval of orders.12")
                                .setShards(8)
                                .setUnownedShards(1)
                                .setMovingShards(2)
                                .setImbalancePercent(50)
                                .setPlanId("orders.12")
                                .addLoads(load("w-1", 6, 4))
                                .addLoads(load("w-2", 2, 4)))
                        .build());
        Goldens.check("rebalance-status.txt", out("mesh shards rebalance status orders"));
        assertThat(out("mesh shards rebalance status -o name")).isEqualTo("orders\n");
    }

    @Test
    void show_hasFailuresWithTheirCause() {
        registry.on(
                "GetRebalancePlan",
                q -> GetRebalancePlanResponse.newBuilder()
                        .setRebalancePlan(in(
                                RebalancePlanState.REBALANCE_PLAN_STATE_FAILED,
                                RebalanceMove.State.DONE,
                                RebalanceMove.State.FAILED))
                        .build());
        open(PENDING);
        out("mesh shards rebalance get orders");
        assertThat(((GetRebalancePlanRequest)
                                registry.requests("GetRebalancePlan").getFirst())
                        .getId())
                .isEqualTo("orders.12");
        assertThat(out("mesh shards rebalance get orders.12"))
                .contains("1/2")
                .contains("w-1 did not let go within 1m")
                .contains("load=2.5 locality=-0.13");
    }

    private void follow(RebalancePlan... states) {
        registry.onStream("Watch", observer -> {
            observer.onNext(WatchResponse.newBuilder()
                    .setRevision(12)
                    .setOpened(WatchOpened.newBuilder().setStart(WatchStart.WATCH_START_INITIAL_STATE))
                    .build());
            observer.onNext(WatchResponse.newBuilder()
                    .setRevision(12)
                    .setState(WatchState.newBuilder().addRecords(record(states[0])))
                    .build());
            observer.onNext(WatchResponse.newBuilder()
                    .setRevision(12)
                    .setResumeToken("t12")
                    .setSynced(WatchSynced.newBuilder().setRecords(1))
                    .build());
            for (int i = 1; i < states.length; i++) {
                observer.onNext(WatchResponse.newBuilder()
                        .setRevision(12 + i)
                        .setResumeToken("t" + (12 + i))
                        .setChange(WatchChange.newBuilder()
                                .addEvents(WatchEvent.newBuilder()
                                        .setType(WatchEventType.WATCH_EVENT_TYPE_PUT)
                                        .setKind("rebalance_plan")
                                        .setName("orders.12")
                                        .setRecord(record(states[i]))))
                        .build());
            }
        });
    }

    private static RegistryRecord record(RebalancePlan plan) {
        return RegistryRecord.newBuilder().setRebalancePlan(plan).build();
    }

    @Test
    void watch_reportsEachMoveOnce_andEndsWithThePlan() {
        open(PENDING);
        follow(
                PENDING,
                in(
                        RebalancePlanState.REBALANCE_PLAN_STATE_EXECUTING,
                        RebalanceMove.State.DONE,
                        RebalanceMove.State.MOVING),
                in(
                        RebalancePlanState.REBALANCE_PLAN_STATE_FAILED,
                        RebalanceMove.State.DONE,
                        RebalanceMove.State.FAILED));
        Cli.Result result = run("mesh shards rebalance watch orders");
        assertThat(result.exitCode()).as(result.err()).isEqualTo(1);
        Goldens.check("rebalance-watch.txt", result.out());
        WatchRequest request = (WatchRequest) registry.requests("Watch").getFirst();
        assertThat(request.getKindsList()).containsExactly("rebalance_plan");
        assertThat(request.getName()).isEqualTo("orders.12");
    }

    @ParameterizedTest
    @CsvSource({"COMPLETED,0", "CANCELLED,6", "FAILED,1"})
    void watch_ofAPlanThatHasEnded_reportsTheOutcome(String state, int exitCode) {
        follow(in(RebalancePlanState.valueOf("REBALANCE_PLAN_STATE_" + state), RebalanceMove.State.DONE));
        assertThat(run("mesh shards rebalance watch orders.12 --json").exitCode())
                .isEqualTo(exitCode);
    }

    @Test
    void watch_ofNoPlan_isNotFound() {
        registry.onStream("Watch", observer -> {
            observer.onNext(WatchResponse.newBuilder()
                    .setOpened(WatchOpened.newBuilder().setStart(WatchStart.WATCH_START_INITIAL_STATE))
                    .build());
            observer.onNext(WatchResponse.newBuilder()
                    .setResumeToken("t1")
                    .setSynced(WatchSynced.getDefaultInstance())
                    .build());
        });
        assertThat(run("mesh shards rebalance watch orders.12").exitCode()).isEqualTo(4);
    }

    @Test
    void policyPut_sendsWhatWasGiven() throws Exception {
        Path file = Files.writeString(directory.resolve("policy.yaml"), "tolerancePercent: 20\ncooldown: 90s\n");
        assertThat(run("mesh shards rebalance policy put orders -f " + file
                                + " --mode approval --owners peers --exclude w-8,w-9 --weight load=20 --tolerance 5"
                                + " --window sat,sun@02:00+4h --window 12:00+30m --moves-per-hour-max 100")
                        .exitCode())
                .isZero();
        assertThat(((PutRebalancePolicyRequest)
                                registry.requests("PutRebalancePolicy").getFirst())
                        .getRebalancePolicy())
                .isEqualTo(RebalancePolicy.newBuilder()
                        .setNamespace("orders")
                        .setMode(RebalanceMode.REBALANCE_MODE_APPROVAL)
                        .setOwners(OwnerSource.OWNER_SOURCE_PEERS)
                        .addExcludedNodes("w-8")
                        .addExcludedNodes("w-9")
                        .putScorerWeights("load", 20)
                        .setTolerancePercent(5)
                        .setCooldown(Duration.newBuilder().setSeconds(90))
                        .setMovesPerHourMax(100)
                        .addWindows(MaintenanceWindow.newBuilder()
                                .addDays("sat")
                                .addDays("sun")
                                .setStart("02:00")
                                .setLength(Duration.newBuilder().setSeconds(14_400)))
                        .addWindows(MaintenanceWindow.newBuilder()
                                .setStart("12:00")
                                .setLength(Duration.newBuilder().setSeconds(1_800)))
                        .build());
    }

    @ParameterizedTest
    @CsvSource({"--mode never,'automatic, approval, manual'", "--window 2am,sat", "--settle-time soon,10s"})
    void policyPut_badValues_sayWhatFits(String option, String expected) {
        Cli.Result result = run("mesh shards rebalance policy put orders " + option);
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains(expected);
        assertThat(registry.calls()).isEmpty();
    }
}
