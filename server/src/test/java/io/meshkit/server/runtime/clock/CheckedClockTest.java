package io.meshkit.server.runtime.clock;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CheckedClockTest {
    private static final long START_MS = 1_700_000_000_000L;

    private final AdjustableClock system = new AdjustableClock(new SuppliedClock(() -> START_MS, () -> 0));
    private final CheckedClock clock = CheckedClock.of(system);

    @ParameterizedTest
    @ValueSource(longs = {100, -100})
    void jump_isIgnoredUntilTheSystemClockReturns(long days) {
        system.jump(Duration.ofDays(days));
        system.advance(Duration.ofSeconds(5));
        clock.synchronize();

        assertThat(clock.millis()).isEqualTo(START_MS + 5_000);
        assertThat(clock.offsetMs()).isEqualTo(Duration.ofDays(days).toMillis());

        system.jump(Duration.ofDays(-days).plusSeconds(1));

        assertThat(clock.millis()).isEqualTo(START_MS + 6_000);
        assertThat(clock.offsetMs()).isZero();
    }

    @Test
    void smallCorrections_areFollowedAndDoNotAddUp() {
        for (int i = 0; i < 5; i++) {
            system.jump(Duration.ofSeconds(20));
            clock.synchronize();
        }

        assertThat(clock.millis()).isEqualTo(START_MS + 100_000);
    }

    @Test
    void acceptedJump_countsAsSettledAfterADay() {
        system.jump(Duration.ofDays(100));
        clock.set(system.millis());
        system.advance(Duration.ofHours(23));

        assertThat(clock.millis()).isEqualTo(system.millis());
        assertThat(clock.settledMillis())
                .isEqualTo(START_MS + Duration.ofHours(23).toMillis());

        system.advance(Duration.ofHours(1));

        assertThat(clock.settledMillis()).isEqualTo(system.millis());
    }
}
