package io.meshkit.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ClaimShardsRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.RegisterWorkerRequest;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardHolder;
import io.meshkit.v1.ShardStatus;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ShardOwnerTest {
    private static final Duration MOMENT = Duration.ofMillis(100);
    private static final Duration TTL = ShardOwnerOptions.DEFAULT.leaseTtl();

    private final OwnershipWorld world = new OwnershipWorld(1);
    private final ShardRegistry registry = world.registry;
    private final WorkerProcess a = world.process("a");
    private final WorkerProcess b = world.process("b");

    private ShardOwner own(WorkerProcess process) {
        ShardOwner owner = process.own(ShardOwnerOptions.DEFAULT);
        world.pass(MOMENT);
        return owner;
    }

    private void assign(String nodeId, String... shards) {
        for (String shard : shards) {
            registry.assign(shard, nodeId);
        }
        world.pass(MOMENT);
    }

    @Test
    void worker_worksOnWhatItShallOwn_underTheEpochOfTheAnswer() {
        assign("a", "1", "2");
        ShardOwner owner = own(a);
        assign("b", "3");
        assign("a", "4");
        assertThat(a.reported).containsExactly("+1", "+2", "+4");
        assertThat(owner.state()).isEqualTo(ShardOwner.State.WORKING);
        assertThat(owner.shards()).extracting(OwnedShard::id).containsExactly("1", "2", "4");
        assertThat(owner.shard("3")).isEmpty();
        OwnedShard shard = owner.shard("1").orElseThrow();
        assertThat(shard.epoch()).isEqualTo(registry.shard("1").getHolder().getEpoch());
        MutationOptions guarded =
                shard.guarded(MutationOptions.newBuilder().setReason("r").build());
        assertThat(guarded.getFencingShard()).isEqualTo("orders/1");
        assertThat(guarded.getFencingToken()).isEqualTo(shard.epoch());
        assertThat(guarded.getReason()).isEqualTo("r");
    }

    @Test
    void thousandShards_takeFewCalls() {
        String[] ids = IntStream.range(0, 1_000).mapToObj(String::valueOf).toArray(String[]::new);
        assign("a", ids);
        ShardOwner owner = own(a);
        assertThat(owner.shards()).hasSize(1_000);
        assertThat(a.requests.stream().filter(ClaimShardsRequest.class::isInstance))
                .hasSize(4);
    }

    @Test
    void handOver_waitsForEachHandlerByItself() {
        assign("a", "1", "2", "3");
        own(a);
        own(b);
        a.releasesAtOnce = false;
        OwnedShard before = a.given.get(0);
        assign("b", "1", "2", "3");
        assertThat(a.reported).endsWith("-1", "-2", "-3");
        assertThat(b.reported).isEmpty();
        a.letting.get("2").complete(null);
        world.pass(MOMENT);
        assertThat(b.reported).containsExactly("+2");
        assertThat(before.isOwned()).isTrue();
        a.letting.get("1").complete(null);
        assertThat(before.isOwned()).isFalse();
        assertThatThrownBy(() -> before.guarded(MutationOptions.getDefaultInstance()))
                .isInstanceOf(RegistryException.class)
                .hasMessageContaining("orders/1");
        world.pass(MOMENT);
        assertThat(b.reported).containsExactly("+2", "+1");
        assertThat(b.given.get(1).epoch()).isGreaterThan(before.epoch());
    }

    @Test
    void nextOwner_claimsWhileTheShardIsStillServed_andALateAnswerDoesNotMakeItWait() {
        assign("a", "1");
        own(a);
        own(b);
        a.releasesAtOnce = false;
        b.answersArrive = false;
        assign("b", "1");
        b.answersArrive = true;
        assertThat(b.requests).anyMatch(ClaimShardsRequest.class::isInstance);

        // The repeated claim gets the first answer, that the shard is held, after the watch has shown the release.
        a.letting.get("1").complete(null);
        world.pass(TTL.plusSeconds(1));
        assertThat(b.reported).containsExactly("+1");
    }

    @Test
    void moveThatIsTakenBack_givesTheShardBackWhenItsHandlerHasStopped() {
        assign("a", "1");
        own(a);
        a.releasesAtOnce = false;
        assign("b", "1");
        assign("a", "1");
        assertThat(a.reported).containsExactly("+1", "-1");
        a.letting.get("1").complete(null);
        world.pass(MOMENT);
        assertThat(a.reported).containsExactly("+1", "-1", "+1");
    }

    @Test
    void shardThatIsNotActive_isReleased() {
        assign("a", "1");
        own(a);
        registry.change(
                "1",
                shard -> shard.toBuilder()
                        .setStatus(ShardStatus.SHARD_STATUS_PAUSED)
                        .build());
        world.pass(MOMENT);
        assertThat(registry.isHeld(registry.shard("1"))).isFalse();
        registry.change(
                "1",
                shard -> shard.toBuilder()
                        .setStatus(ShardStatus.SHARD_STATUS_ACTIVE)
                        .build());
        world.pass(MOMENT);
        assertThat(a.reported).containsExactly("+1", "-1", "+1");
    }

    @Test
    void lostAnswer_isAskedForAgain_underTheSameRequestId() {
        own(a);
        a.answersArrive = false;
        assign("a", "1");
        assertThat(registry.isHeld(registry.shard("1"))).isTrue();
        assertThat(a.reported).isEmpty();
        a.answersArrive = true;
        world.pass(TTL.multipliedBy(3));
        assertThat(a.reported).containsExactly("+1");
        assertThat(a.requests.stream()
                        .filter(ClaimShardsRequest.class::isInstance)
                        .map(ClaimShardsRequest.class::cast)
                        .filter(request -> request.getShardsCount() > 0)
                        .map(request -> request.getOptions().getRequestId()))
                .hasSizeGreaterThan(1)
                .allMatch(id -> !id.isEmpty())
                .containsOnly(firstClaim().getOptions().getRequestId());
    }

    private ClaimShardsRequest firstClaim() {
        return a.requests.stream()
                .filter(ClaimShardsRequest.class::isInstance)
                .map(ClaimShardsRequest.class::cast)
                .findFirst()
                .orElseThrow();
    }

    /** The registry thinks that this worker has the shard, and it does not know of it. */
    @Test
    void unknownHold_isTakenUp() {
        own(a);
        long lease = registry.worker("a").getLease().getId();
        registry.change(
                "1",
                shard -> shard.toBuilder()
                        .setOwnerNodeId("a")
                        .setOwnerEpoch(7)
                        .setHolder(ShardHolder.newBuilder()
                                .setNodeId("a")
                                .setLeaseId(lease)
                                .setEpoch(7))
                        .build());
        world.pass(MOMENT);
        assertThat(a.reported).containsExactly("+1");
        assertThat(a.given.get(0).epoch()).isEqualTo(7);
    }

    @Test
    void endedLease_losesEverything_thenRegistersAnew() {
        assign("a", "1", "2");
        ShardOwner owner = own(a);
        registry.endLease(registry.worker("a").getLease().getId());
        world.pass(TTL);
        assertThat(a.reported.subList(0, 4)).containsExactlyInAnyOrder("+1", "+2", "lost 1", "lost 2");
        assertThat(a.reported.subList(4, a.reported.size())).containsExactlyInAnyOrder("+1", "+2");
        assertThat(a.given.get(2).epoch()).isGreaterThan(a.given.get(0).epoch());
        assertThat(a.given.get(0).isOwned()).isFalse();
        assertThat(owner.state()).isEqualTo(ShardOwner.State.WORKING);
    }

    /** The handler has a third of the TTL to stop in. */
    @Test
    void silentRegistry_losesTheShardsInTime_andAfterwardsNothingHasMoved() {
        assign("a", "1");
        own(a);
        a.connected = false;
        world.pass(TTL.dividedBy(3).multipliedBy(2).plus(TTL.dividedBy(20)));
        assertThat(a.reported).containsExactly("+1", "lost 1");
        assertThat(registry.isHeld(registry.shard("1"))).isTrue();
        a.connected = true;
        world.pass(TTL);
        assertThat(a.reported).containsExactly("+1", "lost 1", "+1");
        assertThat(a.requests.stream().filter(RegisterWorkerRequest.class::isInstance))
                .as("its lease was alive still")
                .hasSize(1);
    }

    @Test
    void pausedProcess_ownsNothing_beforeAnybodyElseDoes() {
        assign("a", "1");
        own(a);
        own(b);
        OwnedShard shard = a.given.get(0);
        a.pause();
        world.pass(TTL.dividedBy(2));
        assertThat(shard.isOwned()).isTrue();
        world.pass(TTL.dividedBy(4));
        assertThat(shard.isOwned()).isFalse();
        assertThat(registry.isHeld(registry.shard("1"))).isTrue();
        world.pass(Duration.ofMinutes(1));
        assign("b", "1");
        assertThat(b.reported).containsExactly("+1");
        a.resume();
        assertThat(a.reported).containsExactly("+1", "lost 1");
        assertThat(shard.isOwned()).isFalse();
        assign("a", "1");
        assertThat(a.reported).containsExactly("+1", "lost 1", "+1");
    }

    @Test
    void handOverInProgress_isLostWithTheLease() {
        assign("a", "1");
        own(a);
        a.releasesAtOnce = false;
        assign("b", "1");
        a.connected = false;
        world.pass(TTL);
        assertThat(a.reported).containsExactly("+1", "-1", "lost 1");
        a.letting.get("1").complete(null);
        a.connected = true;
        world.pass(TTL);
        assertThat(a.reported).hasSize(3);
    }

    @Test
    void handlerThatThrows_givesTheShardBack_andGetsItAgain_whileOthersGoOn() {
        a.refuses = "2";
        assign("a", "1", "2", "3");
        ShardOwner owner = own(a);
        assertThat(a.reported).containsExactly("+1", "!2", "+3");
        assertThat(registry.isHeld(registry.shard("2"))).isFalse();
        assertThat(owner.shards()).extracting(OwnedShard::id).containsExactly("1", "3");
        a.refuses = "";
        world.pass(Duration.ofSeconds(2));
        assertThat(a.reported).containsExactly("+1", "!2", "+3", "+2");
    }

    @Test
    void handlerThatFailsToRelease_keepsTheShard_andIsAskedAgain() {
        assign("a", "1");
        own(a);
        own(b);
        a.releasesAtOnce = false;
        assign("b", "1");
        a.letting.get("1").completeExceptionally(new IllegalStateException("as the test says"));
        a.releasesAtOnce = true;
        world.pass(MOMENT);
        assertThat(b.reported).isEmpty();
        world.pass(Duration.ofSeconds(2));
        assertThat(a.reported).containsExactly("+1", "-1", "-1");
        assertThat(b.reported).containsExactly("+1");
    }

    @Test
    void resync_releasesWhatIsNotInTheNewState() {
        assign("a", "1", "2");
        own(a);
        own(b);
        registry.assign("1", "b");
        a.resync();
        world.pass(MOMENT);
        assertThat(a.reported).containsExactly("+1", "+2", "-1");
        assertThat(b.reported).containsExactly("+1");
    }

    @Test
    void close_servesOnUntilOthersTakeOver() throws Exception {
        assign("a", "1", "2");
        ShardOwner owner = own(a);
        own(b);
        owner.startClosing();
        world.pass(Duration.ofSeconds(2));
        assertThat(registry.worker("a").getRetiring()).isTrue();
        assertThat(owner.shards()).hasSize(2);
        assign("b", "1");
        assertThat(owner.shards()).extracting(OwnedShard::id).containsExactly("2");
        assign("b", "2");
        assertThat(a.reported).containsExactly("+1", "+2", "-1", "-2", "ended");
        assertThat(b.reported).containsExactly("+1", "+2");
        assertThat(registry.worker("a")).isNull();
        assertThat(owner.awaitClosed(Duration.ZERO)).isTrue();
        assertThat(owner.state()).isEqualTo(ShardOwner.State.CLOSED);
    }

    @Test
    void close_whereNobodyTakesOver_releasesByItself() {
        assign("a", "1");
        ShardOwner owner = own(a);
        own(b);
        owner.startClosing();
        world.pass(Duration.ofSeconds(14));
        assertThat(a.reported).containsExactly("+1", "-1", "ended");
        assertThat(registry.worker("a")).isNull();
    }

    @Test
    void close_whenTheRegistryAnswersLate_stillWaitsForOthersToTakeOver() {
        assign("a", "1");
        ShardOwner owner = own(a);
        own(b);
        world.pass(Duration.ofSeconds(4));
        owner.startClosing();
        // The answer to the retirement takes as long as an election after a frozen leader.
        a.pause();
        world.pass(Duration.ofMillis(2_500));
        a.resume();
        world.pass(Duration.ofSeconds(2));
        assertThat(a.reported).containsExactly("+1");
        assign("b", "1");
        assertThat(a.reported).containsExactly("+1", "-1", "ended");
    }

    @Test
    void close_alone_waitsForNobody() {
        assign("a", "1");
        own(a).startClosing();
        world.pass(MOMENT);
        assertThat(a.reported).containsExactly("+1", "-1", "ended");
    }

    @Test
    void close_handlerThatHangs_keepsTheLease() throws Exception {
        assign("a", "1");
        ShardOwner owner = own(a);
        a.releasesAtOnce = false;
        owner.startClosing();
        world.pass(Duration.ofMinutes(5));
        assertThat(owner.awaitClosed(Duration.ZERO)).isFalse();
        assertThat(registry.isHeld(registry.shard("1"))).isTrue();
        a.letting.get("1").complete(null);
        world.pass(MOMENT);
        assertThat(owner.awaitClosed(Duration.ZERO)).isTrue();
        assertThat(registry.isHeld(registry.shard("1"))).isFalse();
    }

    @Test
    void close_withoutARegistry_stopsTheHandlers() {
        assign("a", "1");
        ShardOwner owner = own(a);
        a.connected = false;
        owner.startClosing();
        world.pass(Duration.ofSeconds(7));
        assertThat(a.reported).containsExactly("+1", "-1", "ended");
    }

    @Test
    void abandonedWorker_losesWhatItHas() {
        assign("a", "1");
        ShardOwner owner = own(a);
        owner.abandon();
        assertThat(a.reported).containsExactly("+1", "lost 1");
        assertThat(owner.shards()).isEmpty();
        assertThat(owner.state()).isEqualTo(ShardOwner.State.CLOSED);

        world.pass(MOMENT);
        assertThat(registry.worker("a"))
                .as("removed, so that others need not wait for its lease")
                .isNull();
    }

    @Test
    void nextProcessOfTheSameNode_waitsForTheLeaseOfTheLast() {
        assign("a", "1");
        own(a);
        a.kill();
        WorkerProcess next = world.process("a");
        ShardOwner owner = own(next);
        assertThat(owner.state()).isEqualTo(ShardOwner.State.REGISTERING);
        world.pass(TTL.plusSeconds(1));
        assertThat(next.reported).containsExactly("+1");
    }

    @Test
    void replacedPeer_givesWay_andResumesIfItsSuccessorLeaves() {
        assign("a", "1");
        ShardOwner owner = own(a);
        WorkerProcess next = world.process("a");
        own(next);
        a.replaced = true;
        world.pass(Duration.ofSeconds(2));
        assertThat(a.reported).containsExactly("+1", "-1");
        assertThat(owner.state()).isEqualTo(ShardOwner.State.REPLACED);
        assertThat(next.reported).containsExactly("+1");

        // The rollout fails.
        next.kill();
        a.replaced = false;
        world.pass(Duration.ofSeconds(15));
        assertThat(a.reported).containsExactly("+1", "-1", "+1");
        assertThat(owner.state()).isEqualTo(ShardOwner.State.WORKING);

        a.replaced = true;
        world.pass(Duration.ofSeconds(2));
        owner.startClosing();
        a.replaced = false;
        world.pass(Duration.ofSeconds(15));
        assertThat(a.reported).containsExactly("+1", "-1", "+1", "-1", "ended");
    }

    @Test
    void impossibleWorker_isRefusedForGood() {
        ShardOwner owner = a.own(ShardOwnerOptions.DEFAULT.withWeight(-1));
        world.pass(MOMENT);
        assertThat(owner.state()).isEqualTo(ShardOwner.State.REFUSED);
    }

    @Test
    void registryThatTakesNoReports_isRefused_andKeepsNoWorker() {
        registry.acceptsReports = false;
        ShardOwner owner = own(a);
        world.pass(MOMENT);

        assertThat(owner.state()).isEqualTo(ShardOwner.State.REFUSED);
        assertThat(registry.worker("a")).isNull();
    }

    @Test
    void worker_offersItselfOnlyWhenItWouldHearOfShards() {
        a.watchesOpen = false;
        ShardOwner owner = own(a);
        world.pass(TTL);
        assertThat(a.requests).isEmpty();

        a.resync();
        world.pass(MOMENT);
        assign("a", "1");

        assertThat(owner.state()).isEqualTo(ShardOwner.State.WORKING);
        assertThat(a.reported).containsExactly("+1");
    }

    @Test
    void impossibleWorker_isRefusedForGood_alsoIfItsWatchIs() {
        a.watchesOpen = false;
        ShardOwner owner = a.own(ShardOwnerOptions.DEFAULT.withWeight(-1));
        world.pass(MOMENT);

        a.refuseWatch(RegistryException.of(ErrorCode.INVALID_REQUEST, "no such watch", ""));
        world.pass(MOMENT);

        assertThat(owner.state()).isEqualTo(ShardOwner.State.REFUSED);
    }

    @Test
    void record_followsTheRegistry() {
        assign("a", "1");
        own(a);
        registry.change("1", shard -> shard.toBuilder().setCapacityHint(3).build());
        world.pass(MOMENT);
        assertThat(a.given)
                .extracting(OwnedShard::record)
                .extracting(Shard::getCapacityHint)
                .isEqualTo(List.of(3.0));
        assertThat(a.reported).containsExactly("+1");
    }

    @Test
    void holderThatDies_whileItsShardIsMoving_isFollowedWhenItsLeaseEnds() {
        assign("a", "1");
        own(a);
        own(b);
        a.releasesAtOnce = false;
        assign("b", "1");
        a.kill();
        world.pass(TTL.plusSeconds(1));
        assertThat(b.reported).containsExactly("+1");
    }

    @Test
    void hungHandler_holdsUpNobodyElse() {
        assign("a", "1", "2");
        own(a);
        own(b);
        a.releasesAtOnce = false;
        assign("b", "1");
        CompletableFuture<Void> never = a.letting.get("1");
        a.releasesAtOnce = true;
        assign("b", "2");
        assign("a", "3");
        world.pass(Duration.ofMinutes(10));
        assertThat(never).isNotDone();
        assertThat(a.reported).containsExactly("+1", "+2", "-1", "-2", "+3");
        assertThat(b.reported).containsExactly("+2");
    }
}
