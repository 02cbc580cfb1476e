package io.meshkit.domain;

import static io.meshkit.domain.peers.PeerKind.PEER;
import static io.meshkit.v1.PeerAdminState.PEER_ADMIN_STATE_CORDONED;
import static io.meshkit.v1.PeerAdminState.PEER_ADMIN_STATE_DRAINED;
import static io.meshkit.v1.PeerAdminState.PEER_ADMIN_STATE_DRAINING;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.v1.LeaseStep;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerAdminState;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.QuarantinePeerRequest;
import io.meshkit.v1.TransactRequest;
import io.meshkit.v1.TransactionOperation;
import io.meshkit.v1.UnquarantinePeerRequest;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A quarantined peer is out of service until the quarantine is lifted. */
class QuarantineTest {
    private static final QuarantinePeerRequest QUARANTINE =
            QuarantinePeerRequest.newBuilder().setId("p").build();
    private static final UnquarantinePeerRequest LIFT =
            UnquarantinePeerRequest.newBuilder().setId("p").build();
    private static final long GATHERED_MS = 5_000;

    private final ShardFleet fleet = new ShardFleet();
    private final Registry registry = fleet.registry;

    @AfterEach
    void close() {
        fleet.close();
    }

    private void accept(Message... requests) {
        for (Message request : requests) {
            assertThat(registry.mutate(request).error()).isNull();
        }
    }

    private Peer peer() {
        return PEER.get(registry.store, PEER.ref("p"));
    }

    private void assertQuarantined() {
        assertThat(peer().getQuarantined()).isTrue();
        assertThat(peer().getAdminState()).isEqualTo(PEER_ADMIN_STATE_DRAINED);
    }

    static Stream<List<Message>> states() {
        return Stream.of(
                List.of(),
                List.of(Make.cordon("p")),
                List.of(Make.drain("p")),
                List.of(Make.drain("p"), Make.drained("p")),
                List.of(Make.leave("p", 0)));
    }

    @ParameterizedTest
    @MethodSource("states")
    void quarantine_fromAnyState_lastsUntilLifted(List<Message> before) {
        accept(Make.register("p"));
        before.forEach(this::accept);
        PeerAdminState state = peer().getAdminState();
        accept(QUARANTINE);
        assertQuarantined();
        assertThat(registry.mutate(QUARANTINE).result().getChanged()).isFalse();
        accept(LIFT);
        assertThat(peer().getQuarantined()).isFalse();
        // The quarantine completes a drain.
        assertThat(peer().getAdminState())
                .isEqualTo(
                        state == PeerAdminState.PEER_ADMIN_STATE_DRAINING
                                ? PeerAdminState.PEER_ADMIN_STATE_DRAINED
                                : state);
    }

    @Test
    void resume_afterDrainAndQuarantine_returnsToTheCordon() {
        List.of(Make.register("p"), Make.cordon("p"), Make.drain("p"), QUARANTINE, LIFT, Make.resume("p"))
                .forEach(this::accept);

        assertThat(peer().getAdminState()).isEqualTo(PeerAdminState.PEER_ADMIN_STATE_CORDONED);
        assertThat(peer().hasDrain()).isFalse();
    }

    static Stream<Message> refused() {
        return Stream.of(
                Make.resume("p"),
                Make.cordon("p"),
                Make.uncordon("p"),
                Make.deregister("p"),
                Make.shard(ShardFleet.NS, "s", "p"));
    }

    @ParameterizedTest
    @MethodSource("refused")
    void otherVerbs_areRefusedWithTheWayOut(Message request) {
        accept(Make.register("p"), QUARANTINE);
        Registry.Answer answer = registry.mutate(request);
        assertThat(answer.code()).isEqualTo(ErrorCode.PRECONDITION_FAILED);
        assertThat(answer.error().toString()).contains("is quarantined").containsIgnoringCase("unquarantine");
    }

    @Test
    void register_neitherSetsNorClearsIt() {
        accept(Make.register(Peer.newBuilder().setId("p").setQuarantined(true).build()));
        assertThat(peer().getQuarantined()).isFalse();
        accept(QUARANTINE, Make.leave("p", 0), Make.leased("p", 5_000));
        assertQuarantined();
        accept(Make.register("p").toBuilder()
                .setOptions(MutationOptions.newBuilder().setIfMatch("*"))
                .build());
        assertQuarantined();
    }

    @Test
    void update_cannotClearIt() {
        accept(Make.register("p"), QUARANTINE);
        Message update = Make.updatePeer(Peer.newBuilder().setId("p").build(), "quarantined");
        assertThat(registry.mutate(update).code()).isEqualTo(ErrorCode.INVALID_REQUEST);
    }

    @Test
    void keepAlive_revivesOnlyTheStatus() {
        accept(Make.leased("p", 5_000), QUARANTINE);
        long lease = peer().getLease().getId();
        accept(Make.settle(1, Make.step(LeaseStep.Kind.EXPIRE, lease, 1)));
        assertThat(peer().getStatus()).isEqualTo(PeerStatus.PEER_STATUS_SUSPECT);
        accept(Make.settle(1, Make.step(LeaseStep.Kind.RENEW, lease, 1)));
        assertThat(peer().getStatus()).isEqualTo(PeerStatus.PEER_STATUS_ALIVE);
        assertQuarantined();
    }

    @Test
    void lift_withoutQuarantine_changesNothing() {
        accept(Make.register("p"), Make.cordon("p"), LIFT);
        assertThat(peer().getAdminState()).isEqualTo(PEER_ADMIN_STATE_CORDONED);
    }

    @Test
    void quarantine_canBePartOfATransaction() {
        accept(
                Make.register("p"),
                TransactRequest.newBuilder()
                        .addOperations(TransactionOperation.newBuilder().setQuarantinePeer(QUARANTINE))
                        .build());
        assertQuarantined();
    }

    @Test
    void shards_moveAtOnce_butWaitForTheirHolder() {
        fleet.shards(10).start("p", "q").settleFor(GATHERED_MS);
        fleet.processes.get("p").stuck = true;
        accept(QUARANTINE);
        fleet.settle();
        assertThat(fleet.owned()).containsOnlyKeys("q");
        assertThat(fleet.processes.get("q").works).hasSize(5);
        assertThat(peer().getAdminState()).isEqualTo(PEER_ADMIN_STATE_DRAINING);
        fleet.leave("p");
        fleet.settle();
        assertThat(fleet.processes.get("q").works).hasSize(10);
        assertQuarantined();
    }

    @Test
    void shards_withoutAnotherOwner_areNobodysUntilLifted() {
        fleet.shards(3).start("p").settleFor(GATHERED_MS);
        accept(QUARANTINE);
        fleet.settle();
        assertThat(fleet.owned()).containsOnlyKeys("");
        assertQuarantined();
        accept(LIFT);
        fleet.settle();
        assertThat(fleet.processes.get("p").works).hasSize(3);
    }

    @Test
    void shards_withoutAPolicy_moveToo() {
        accept(Make.register("p"), Make.register("q"), Make.shard(ShardFleet.NS, "s", "p"), QUARANTINE);
        fleet.settle();
        assertThat(fleet.owned()).containsOnlyKeys("q");
    }
}
