package io.meshkit.domain;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ErrorCode;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.watch.InitialState;
import io.meshkit.domain.watch.WatchFilter;
import io.meshkit.v1.ClaimShardsRequest;
import io.meshkit.v1.LeaseStep;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.ReleaseShardsRequest;
import io.meshkit.v1.RetireWorkerRequest;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardClaimOutcome;
import io.meshkit.v1.ShardClaimsResponse;
import io.meshkit.v1.ShardStatus;
import io.meshkit.v1.WatchShardsRequest;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Who may work on a shard, at every moment of a hand-over. */
class OwnershipTest {
    private final ShardFleet fleet = new ShardFleet();
    private final Registry registry = fleet.registry;
    private long leaseA;
    private long leaseB;

    @BeforeEach
    void startWorkers() {
        leaseA = fleet.start(Peer.newBuilder().setId("a").build()).lease;
        leaseB = fleet.start(Peer.newBuilder().setId("b").build()).lease;
        registry.mutate(Make.shard(ShardFleet.NS, "s", "a"));
    }

    @AfterEach
    void close() {
        fleet.close();
    }

    private ShardClaimOutcome claim(String node, long lease, long epoch) {
        Registry.Answer answer = registry.mutate(ClaimShardsRequest.newBuilder()
                .setNamespace(ShardFleet.NS)
                .setNodeId(node)
                .setLeaseId(lease)
                .addShards(ShardFleet.claim("s", epoch))
                .build());
        assertThat(answer.error()).isNull();
        return ((ShardClaimsResponse) answer.response()).getOutcomes(0);
    }

    private void release(String node, long lease, long epoch) {
        assertThat(registry.mutate(ReleaseShardsRequest.newBuilder()
                                .setNamespace(ShardFleet.NS)
                                .setNodeId(node)
                                .setLeaseId(lease)
                                .addShards(ShardFleet.claim("s", epoch))
                                .build())
                        .error())
                .isNull();
    }

    private Shard shard() {
        return fleet.shard("s");
    }

    @Test
    void nextOwnerWaitsUntilTheHolderHasReleased() {
        ShardClaimOutcome held = claim("a", leaseA, 1);
        assertThat(held.getKind()).isEqualTo(ShardClaimOutcome.Kind.HELD);

        registry.mutate(Make.assign(ShardFleet.NS, "s", "b"));
        assertThat(shard().getOwnerNodeId()).isEqualTo("b");
        assertThat(shard().getHolder().getNodeId()).isEqualTo("a");
        ShardClaimOutcome waiting = claim("b", leaseB, shard().getOwnerEpoch());
        assertThat(waiting.getKind()).isEqualTo(ShardClaimOutcome.Kind.WAITING);
        assertThat(waiting.getHolderNodeId()).isEqualTo("a");

        release("a", leaseA, held.getEpoch());
        ShardClaimOutcome taken = claim("b", leaseB, shard().getOwnerEpoch());
        assertThat(taken.getKind()).isEqualTo(ShardClaimOutcome.Kind.HELD);
        assertThat(taken.getEpoch()).isGreaterThan(held.getEpoch());
    }

    @Test
    void holderWatchesTheShardUntilTheNextOwnerHasClaimed() {
        claim("a", leaseA, 1);
        registry.mutate(Make.assign(ShardFleet.NS, "s", "b"));
        assertThat(shard().getHolder().getAwaitsClaim()).isTrue();
        assertThat(isWatchedByA(true)).isTrue();
        assertThat(isWatchedByA(false)).isFalse();

        claim("b", leaseB, shard().getOwnerEpoch());
        assertThat(shard().getHolder().getNodeId()).isEqualTo("a");
        assertThat(isWatchedByA(true)).isFalse();
    }

    private boolean isWatchedByA(boolean includeAwaitingClaim) {
        WatchShardsRequest watch = WatchShardsRequest.newBuilder()
                .setNamespace(ShardFleet.NS)
                .setOwnerNodeId("a")
                .setIncludeAwaitingClaim(includeAwaitingClaim)
                .build();
        return !InitialState.read(registry.store, WatchFilter.of(watch, new Check()), new byte[0])
                .records()
                .isEmpty();
    }

    @Test
    void holderAwaitsOnlyAnotherWorker() {
        claim("a", leaseA, 1);
        registry.mutate(Make.register(Peer.newBuilder().setId("no-worker").build()));
        for (String owner : List.of("a", "", "no-worker")) {
            registry.mutate(Make.shard(ShardFleet.NS, "s", "b"));
            assertThat(shard().getHolder().getAwaitsClaim()).isTrue();
            registry.mutate(Make.assign(ShardFleet.NS, "s", owner));
            assertThat(shard().getHolder().getAwaitsClaim()).as(owner).isFalse();
        }
    }

    @Test
    void holderThatRetiresAwaitsTheClaim() {
        claim("a", leaseA, 1);
        registry.mutate(RetireWorkerRequest.newBuilder()
                .setNamespace(ShardFleet.NS)
                .setNodeId("a")
                .build());
        fleet.lead();
        assertThat(shard().getOwnerNodeId()).isEqualTo("b");
        assertThat(shard().getHolder().getAwaitsClaim()).isTrue();
    }

    @Test
    void noEpochIsHeldTwice() {
        long first = claim("a", leaseA, 1).getEpoch();
        release("a", leaseA, first);
        assertThat(claim("a", leaseA, first).getKind()).isEqualTo(ShardClaimOutcome.Kind.OUTDATED);
        long second = claim("a", leaseA, shard().getOwnerEpoch()).getEpoch();
        assertThat(second).isGreaterThan(first);

        // Its process dies; another one of the same node takes the shard.
        fleet.die("a");
        assertThat(fleet.isHeld(shard())).isFalse();
        long lease = fleet.start(Peer.newBuilder().setId("a").build()).lease;
        assertThat(claim("a", lease, shard().getOwnerEpoch()).getEpoch()).isGreaterThan(second);
    }

    @Test
    void claimIsRefusedToANonOwner() {
        assertThat(claim("b", leaseB, 1).getKind()).isEqualTo(ShardClaimOutcome.Kind.OUTDATED);
        assertThat(claim("a", leaseA, 7).getKind()).isEqualTo(ShardClaimOutcome.Kind.OUTDATED);
        registry.mutate(Make.shardStatus(ShardFleet.NS, "s", ShardStatus.SHARD_STATUS_PAUSED));
        assertThat(claim("a", leaseA, 1).getKind()).isEqualTo(ShardClaimOutcome.Kind.OUTDATED);
        assertThat(shard().hasHolder()).isFalse();
    }

    @Test
    void formerProcessCanNeitherClaimNorRelease() {
        long epoch = claim("a", leaseA, 1).getEpoch();
        registry.mutate(Make.settle(1, Make.step(LeaseStep.Kind.EXPIRE, leaseA, 1)));
        long lease = fleet.start(Peer.newBuilder().setId("a").build()).lease;
        claim("a", lease, shard().getOwnerEpoch());
        Registry.Answer late = registry.mutate(ReleaseShardsRequest.newBuilder()
                .setNamespace(ShardFleet.NS)
                .setNodeId("a")
                .setLeaseId(leaseA)
                .addShards(ShardFleet.claim("s", epoch))
                .build());
        assertThat(late.code()).isEqualTo(ErrorCode.LEASE_EXPIRED);
        assertThat(fleet.isHeld(shard())).isTrue();
    }

    @Test
    void secondProcessOfANodeWaitsForTheFirst() {
        Registry.Answer second = registry.mutate(ShardFleet.register("a"));
        assertThat(second.code()).isEqualTo(ErrorCode.ALREADY_EXISTS);
        assertThat(second.error().getHint()).contains("lease " + leaseA).contains("own peer id");
        fleet.leave("a");
        assertThat(registry.mutate(ShardFleet.register("a")).error()).isNull();
    }

    @Test
    void epochFencesWrites() {
        long epoch = claim("a", leaseA, 1).getEpoch();
        registry.mutate(Make.assign(ShardFleet.NS, "s", "b"));
        // Worker a works on the shard until it releases it.
        assertThat(write(epoch).error()).isNull();
        release("a", leaseA, epoch);
        assertThat(write(epoch).code()).isEqualTo(ErrorCode.STALE_FENCING_TOKEN);
        long next = claim("b", leaseB, shard().getOwnerEpoch()).getEpoch();
        assertThat(write(epoch).code()).isEqualTo(ErrorCode.STALE_FENCING_TOKEN);
        assertThat(write(next).error()).isNull();
        fleet.die("b");
        assertThat(write(next).code()).isEqualTo(ErrorCode.LEASE_EXPIRED);
    }

    private int writes;

    private Registry.Answer write(long epoch) {
        return registry.mutate(Make.label("a", "written", "by-" + ++writes).toBuilder()
                .setOptions(
                        MutationOptions.newBuilder().setFencingShard("orders/s").setFencingToken(epoch))
                .build());
    }

    @Test
    void heldShardIsNotDeletedAndKeepsItsHolder() {
        long epoch = claim("a", leaseA, 1).getEpoch();
        Registry.Answer delete = registry.mutate(Make.deleteShard(ShardFleet.NS, "s"));
        assertThat(delete.code()).isEqualTo(ErrorCode.PRECONDITION_FAILED);
        assertThat(delete.error().getMessage()).contains("held by a");
        registry.mutate(Make.shard(ShardFleet.NS, "s", "b"));
        assertThat(shard().getHolder().getEpoch()).isEqualTo(epoch);
        release("a", leaseA, epoch);
        assertThat(registry.mutate(Make.deleteShard(ShardFleet.NS, "s")).error())
                .isNull();
    }

    @Test
    void departedPeerGetsNoShard() {
        registry.mutate(Make.leave("b", 0));
        Registry.Answer assigned = registry.mutate(Make.assign(ShardFleet.NS, "s", "b"));
        assertThat(assigned.code()).isEqualTo(ErrorCode.PRECONDITION_FAILED);
        assertThat(assigned.error().getMessage()).contains("b has left");
    }

    @Test
    void peerIsNotDrainedWhileItHoldsAShard() {
        claim("a", leaseA, 1);
        registry.mutate(Make.assign(ShardFleet.NS, "s", "b"));
        registry.mutate(Make.drain("a"));
        assertThat(registry.mutate(Make.drained("a")).error().getMessage()).endsWith("still holds 1 shard");
    }
}
