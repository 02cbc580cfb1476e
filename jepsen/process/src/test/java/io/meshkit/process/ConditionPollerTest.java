package io.meshkit.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ConditionPollerTest {
    private static final long HOUR_MS = 3_600_000;
    private final AtomicInteger checks = new AtomicInteger();

    @Test
    void await_checksUntilTheConditionHolds() throws Exception {
        assertThat(ConditionPoller.await(HOUR_MS, 1, () -> checks.incrementAndGet() == 3))
                .isTrue();
        assertThat(checks).hasValue(3);
    }

    @Test
    void await_limitHasPassed_checksOnceAndGivesUp() throws Exception {
        assertThat(ConditionPoller.await(0, HOUR_MS, () -> checks.incrementAndGet() < 0))
                .isFalse();
        assertThat(checks).hasValue(1);
    }

    @Test
    void await_conditionThrows_endsWithThatException() {
        assertThatIOException()
                .isThrownBy(() -> ConditionPoller.await(HOUR_MS, 1, () -> {
                    throw new IOException("the node has exited");
                }))
                .withMessage("the node has exited");
    }
}
