package io.meshkit.server.leader.leases;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.v1.StateRow;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutageDetectorTest {
    private final List<String> outages = new ArrayList<>();
    private final OutageDetector detector = new OutageDetector(outages::add);

    @Test
    void restore_isAnOutageUntilItHasFinished() {
        StateRow.Builder state = StateRow.newBuilder();
        detector.recordState(state.build());
        assertThat(outages).isEmpty();

        state.getRestoreBuilder();
        detector.recordState(state.build());
        detector.recordState(state.build());
        detector.recordState(state.clearRestore().build());
        detector.recordState(state.build());

        assertThat(outages).hasSize(3).allMatch(outage -> outage.contains("restored"));
    }

    @Test
    void restoreBetweenTwoTicks_isNoticed() {
        detector.recordState(StateRow.newBuilder().setRaisedAtMs(1).build());
        detector.recordState(StateRow.newBuilder().setRaisedAtMs(2).build());

        assertThat(outages).hasSize(1);
    }
}
