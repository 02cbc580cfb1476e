package io.meshkit.server.quorum.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.v1.LeaderSeen;
import org.junit.jupiter.api.Test;

class LeaderHistoryTest {
    private final LeaderHistory history = new LeaderHistory();

    @Test
    void eachLeaderAndEachGap_isKeptOnceWithItsBeginning() {
        history.record("", 0, 1_000);
        history.record("a", 1, 2_000);
        history.record("a", 1, 3_000);
        history.record("", 2, 4_000);
        history.record("", 3, 5_000);
        history.record("b", 4, 6_000);
        history.record("b", 5, 7_000);

        assertThat(history.entries())
                .map(each -> each.getLeader() + "@" + each.getSince().getSeconds())
                .containsExactly("a@2", "@4", "b@6", "b@7");
    }

    @Test
    void beyondTheLimit_theOldestGoes() {
        for (int term = 1; term <= LeaderHistory.ENTRIES_MAX + 1; term++) {
            history.record("a", term, 0);
        }

        assertThat(history.entries())
                .hasSize(LeaderHistory.ENTRIES_MAX)
                .map(LeaderSeen::getTerm)
                .startsWith(2L);
    }
}
