package io.meshkit.raft.pacing;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MajorityDelaysTest {
    private static final boolean VOTER = true;
    private static final boolean LISTENER = false;

    @Test
    void result_hasTheDelaysOfTheFastestMajority_andTheLongestBacklog() {
        MajorityDelays delays = new MajorityDelays(5);
        delays.add(new NetworkDelays(1, 2, 9), LISTENER);
        delays.add(new NetworkDelays(30, 31, 0), VOTER);
        assertThat(delays.result()).isEqualTo(NetworkDelays.NONE);

        delays.add(new NetworkDelays(20, 50, 2), VOTER);
        delays.add(new NetworkDelays(10, 11, 0), VOTER);
        delays.add(new NetworkDelays(40, 41, 0), VOTER);
        assertThat(delays.result()).isEqualTo(new NetworkDelays(20, 31, 9));
    }

    @Test
    void result_ofASingleVoter_isNone() {
        MajorityDelays delays = new MajorityDelays(1);
        delays.add(new NetworkDelays(1, 2, 9), LISTENER);
        assertThat(delays.result()).isEqualTo(NetworkDelays.NONE);
    }
}
