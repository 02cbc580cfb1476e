package io.omnirelay.transport.internal.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnirelay.transport.internal.call.SharedPool.Claim;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SharedPoolTest {
    private final SharedPool pool = new SharedPool(8_000, 8_000, 0);
    private final AtomicLong greedy = new AtomicLong();
    private final AtomicLong modest = new AtomicLong();
    private final List<AtomicLong> evicted = new ArrayList<>();

    private Claim claim(AtomicLong holder) {
        return pool.claim(holder, 10, () -> evicted.add(holder));
    }

    @Test
    void manyAnonymousConnections_doNotDisplaceAnAuthenticatedOne() {
        claim(greedy).tryAdd(3_000);

        for (int i = 0; i < 200; i++) {
            assertThat(pool.claim(new AtomicLong(), 0, () -> true, () -> {}).tryAdd(50))
                    .isTrue();
        }

        assertThat(evicted).isEmpty();
    }

    @Test
    void fullPool_evictsFromTheLargestHolder_evenIfItsClaimsAreSmaller() {
        for (int i = 0; i < 70; i++) {
            assertThat(claim(greedy).tryAdd(100)).isTrue();
        }

        assertThat(claim(modest).tryAdd(500)).isTrue();

        assertThat(evicted).hasSize(15).containsOnly(greedy);
        assertThat(pool.used()).isEqualTo(6_000);
    }

    @Test
    void pinnedClaims_stay_andSmallClaimsAreFree() {
        for (int i = 0; i < 70; i++) {
            Claim claim = claim(greedy);
            claim.pin();
            assertThat(claim.tryAdd(100)).isTrue();
        }

        assertThat(claim(greedy).tryAdd(100)).isFalse();
        assertThat(claim(greedy).tryAdd(10)).isTrue();
        assertThat(pool.used()).isEqualTo(7_000);
    }

    @Test
    void holder_exceedsItsMaximumOnlyWithASingleClaim() {
        SharedPool halved = new SharedPool(8_000, 4_000, 0);
        assertThat(halved.claim(modest, 0, () -> {}).tryAdd(100)).isTrue();

        assertThat(halved.claim(greedy, 0, () -> {}).tryAdd(5_000)).isTrue();
        assertThat(halved.claim(greedy, 0, () -> {}).tryAdd(100)).isFalse();
        assertThat(halved.claim(modest, 0, () -> {}).tryAdd(100)).isTrue();
    }

    @Test
    void memoryThatIsInUse_orEvictedButNotFreed_isNotGivenAway() {
        Claim busy = claim(greedy);
        busy.setInUse(true);
        assertThat(busy.tryAdd(3_000)).isTrue();
        List<Claim> claims = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            Claim claim = claim(new AtomicLong());
            if (claim.tryAdd(1_000)) {
                claims.add(claim);
            }
        }
        assertThat(claims).hasSizeLessThanOrEqualTo(7);
        assertThat(evicted).isNotEmpty().doesNotContain(greedy);

        busy.close();
        claims.forEach(Claim::close);
        assertThat(pool.used()).isZero();
    }

    @Test
    void reserve_admitsOnlyHoldersOfLittle() {
        assertThat(SharedPool.isWithinFairShare(8_192, 7_168, 7_168)).isTrue();
        assertThat(SharedPool.isWithinFairShare(8_192, 7_169, 1_024)).isFalse();
        assertThat(SharedPool.isWithinFairShare(8_192, 7_169, 50)).isTrue();
        assertThat(SharedPool.isWithinFairShare(8_192, 8_192, 1)).isTrue();
        assertThat(SharedPool.isWithinFairShare(8_192, 8_193, 1)).isFalse();
    }

    @Test
    void closedClaim_holdsNothing_whateverHappensLater() {
        Claim claim = claim(modest);
        assertThat(claim.tryAdd(9_000)).as("the only claim").isTrue();

        claim.close();
        claim.subtract(100);

        assertThat(claim.tryAdd(100)).isFalse();
        assertThat(pool.used()).isZero();
        assertThat(modest).hasValue(0);
    }
}
