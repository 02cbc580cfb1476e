package io.meshkit.server.quorum.clocks;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.internal.v1.ClockReading;
import io.meshkit.raft.NodeId;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ClockReadingsTest {
    private static final long NOW = 1_700_000_000_000L;
    private static final long AHEAD = NOW + 3_600_000;
    private static final NodeId SELF = new NodeId("node-1");
    private static final NodeId SECOND = new NodeId("node-2");
    private static final NodeId THIRD = new NodeId("node-3");

    private static ClockReading reading(long timeMs, long systemMs) {
        return ClockReading.newBuilder()
                .setTimeMs(timeMs)
                .setSystemTimeMs(systemMs)
                .build();
    }

    private static ClockReadings of(ClockReading own, Map<NodeId, ClockReading> others) {
        return new ClockReadings(SELF, own, others, Set.of(SELF, SECOND, THIRD));
    }

    @Test
    void outlier_isOutvoted() {
        ClockReadings readings = of(reading(AHEAD, AHEAD), Map.of(SECOND, reading(NOW, NOW), THIRD, reading(NOW, NOW)));

        assertThat(readings.majorityTime()).hasValue(NOW);
        assertThat(readings.supportsOwnSystemTime()).isFalse();
    }

    @Test
    void twoThatDisagree_areNoMajority() {
        ClockReadings readings = of(reading(AHEAD, AHEAD), Map.of(SECOND, reading(NOW, NOW)));

        assertThat(readings.majorityTime()).isEmpty();
        assertThat(readings.supportsOwnSystemTime()).isFalse();
        assertThat(readings.earliestPlausibleTime(NOW)).hasValue(NOW);
        assertThat(readings.earliestPlausibleTime(AHEAD)).isEmpty();
    }

    @Test
    void nodeThatIsNoVoter_doesNotCount() {
        ClockReadings readings =
                new ClockReadings(SELF, reading(NOW, NOW), Map.of(SECOND, reading(NOW, NOW)), Set.of(SECOND, THIRD));

        assertThat(readings.majorityTime()).isEmpty();
    }

    @Test
    void successor_hasACorrectSystemClock() {
        ClockReadings readings = of(reading(NOW, AHEAD), Map.of(SECOND, reading(NOW, 0), THIRD, reading(NOW, NOW)));

        assertThat(readings.voterWithCorrectClock()).hasValue(THIRD);
    }
}
