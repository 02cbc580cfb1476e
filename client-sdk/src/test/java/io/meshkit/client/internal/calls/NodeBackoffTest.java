package io.meshkit.client.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.internal.calls.Failures.Failure;
import io.meshkit.client.internal.threads.FakeTime;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class NodeBackoffTest {
    private static final long MS = 1_000_000;
    private static final Failure REFUSED = new Failure(
            RegistryException.detail(ErrorCode.NO_QUORUM, "refused", "").build(), false, false);

    private final FakeTime time = new FakeTime();
    private final AtomicInteger opened = new AtomicInteger();
    private final NodeBackoff backoff = new NodeBackoff(
            time::nanoTime, failures -> Math.min(100, 10L << failures) * MS, time, opened::incrementAndGet);

    @Test
    void enter_nodeIsThere_everybodyAtOnce() {
        assertThat(backoff.enter()).isEqualTo(backoff.enter()).isNotNegative();
        assertThat(backoff.isOpen()).isTrue();
    }

    @Test
    void missed_byManyWhoBeganTogether_isOneFailure() {
        long[] together = {backoff.enter(), backoff.enter(), backoff.enter()};
        for (long attempt : together) {
            backoff.missed(attempt, REFUSED);
        }
        assertThat(backoff.heldNanos()).isEqualTo(10 * MS);
        assertThat(backoff.why()).isEqualTo(REFUSED);
        assertThat(backoff.enter()).isNegative();
    }

    @Test
    void enter_afterThePause_isForOne() {
        backoff.missed(backoff.enter(), REFUSED);
        time.pass(Duration.ofMillis(9));
        assertThat(backoff.isOpen()).isFalse();
        assertThat(opened).hasValue(0);
        time.pass(Duration.ofMillis(1));
        assertThat(opened).hasValue(1);
        assertThat(backoff.enter()).isNotNegative();
        assertThat(backoff.enter()).isNegative();
        assertThat(backoff.heldNanos()).as("it depends on the one in flight").isZero();
    }

    @Test
    void missed_againAndAgain_pausesGrowToTheCapAndBeginAnew() {
        for (long expectedMs : new long[] {10, 20, 40, 80, 100, 100}) {
            backoff.missed(backoff.enter(), REFUSED);
            assertThat(backoff.heldNanos()).isEqualTo(expectedMs * MS);
            time.pass(Duration.ofMillis(expectedMs));
        }
        backoff.reached();
        backoff.missed(backoff.enter(), REFUSED);
        assertThat(backoff.heldNanos()).isEqualTo(10 * MS);
    }

    @Test
    void connected_scout_opensForAll() {
        backoff.missed(backoff.enter(), REFUSED);
        time.pass(Duration.ofMillis(10));
        long scout = backoff.enter();
        opened.set(0);
        backoff.connected(scout);
        assertThat(opened).hasValue(1);
        assertThat(backoff.why()).isNull();
        assertThat(backoff.enter()).isEqualTo(backoff.enter()).isNotNegative();
    }

    @Test
    void connected_olderAttempt_saysNothing() {
        long before = backoff.enter();
        backoff.missed(backoff.enter(), REFUSED);
        backoff.connected(before);
        assertThat(backoff.isOpen()).isFalse();
    }

    @Test
    void timedOut_nodeIsAway_beginsTheNextPause() {
        backoff.missed(backoff.enter(), REFUSED);
        time.pass(Duration.ofMillis(10));
        long scout = backoff.enter();
        backoff.timedOut(scout);
        backoff.left(scout);
        assertThat(backoff.heldNanos()).isEqualTo(20 * MS);
        assertThat(backoff.why()).isEqualTo(REFUSED);
    }

    @Test
    void timedOut_afterItHadAConnection_leavesTheNodeOpen() {
        backoff.missed(backoff.enter(), REFUSED);
        time.pass(Duration.ofMillis(10));
        long scout = backoff.enter();
        backoff.connected(scout);
        backoff.timedOut(scout);
        assertThat(backoff.why()).isNull();
    }

    @Test
    void left_withoutNews_letsAnotherFindOut() {
        backoff.missed(backoff.enter(), REFUSED);
        time.pass(Duration.ofMillis(10));
        long scout = backoff.enter();
        opened.set(0);
        backoff.left(scout);
        backoff.left(scout);
        assertThat(opened).hasValue(1);
        assertThat(backoff.enter()).isGreaterThan(scout);
    }

    @Test
    void left_afterNews_changesNothing() {
        backoff.missed(backoff.enter(), REFUSED);
        time.pass(Duration.ofMillis(10));
        long scout = backoff.enter();
        backoff.missed(scout, REFUSED);
        backoff.left(scout);
        assertThat(backoff.heldNanos()).isEqualTo(20 * MS);
    }
}
