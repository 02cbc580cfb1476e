package io.meshkit.server.runtime.clock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class AdjustableClockTest {
    private final AtomicLong baseMs = new AtomicLong(10_000);
    private final AdjustableClock clock =
            new AdjustableClock(new SuppliedClock(baseMs::get, () -> baseMs.get() * 1_000_000));

    @Test
    void advance_movesBothTimes_whichKeepRunning() {
        clock.advance(Duration.ofSeconds(5));
        baseMs.addAndGet(1);

        assertThat(clock.instant()).isEqualTo(Instant.ofEpochMilli(15_001));
        assertThat(clock.nanos()).isEqualTo(15_001_000_000L);
    }

    @Test
    void advance_backwards_isRefused() {
        assertThatIllegalArgumentException().isThrownBy(() -> clock.advance(Duration.ofMillis(-1)));
        assertThat(clock.millis()).isEqualTo(10_000);
    }

    @Test
    void jump_movesOnlyTheWallTime() {
        clock.jump(Duration.ofSeconds(-3));

        assertThat(clock.millis()).isEqualTo(7_000);
        assertThat(clock.nanos()).isEqualTo(10_000_000_000L);
    }
}
