package io.meshkit.server.quorum.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.raft.ReplicaStatus;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LivenessTest {
    private final Liveness liveness = new Liveness();

    private boolean isAlive(String role, long committed, long applied, long seconds) {
        ReplicaStatus status = new ReplicaStatus(role, 1, committed, committed, applied, 0, 0, 0, true);
        return liveness.isAlive(status, TimeUnit.SECONDS.toNanos(seconds));
    }

    @Test
    void leaderThatAppliesNothing_isNotAlive() {
        assertThat(isAlive("leader", 10, 7, 0)).isTrue();
        assertThat(isAlive("leader", 10, 7, 29)).isTrue();
        assertThat(isAlive("leader", 12, 7, 30)).isFalse();
        assertThat(isAlive("leader", 12, 8, 31)).isTrue();
    }

    @Test
    void leaderOfANewQuorum_getsTheSameTimeForItsFirstEntry() {
        assertThat(isAlive("leader", 0, -1, 1_000)).isTrue();
        assertThat(isAlive("leader", 0, -1, 1_030)).isFalse();
    }

    @Test
    void whoHadNothingToApply_isAlive() {
        assertThat(isAlive("leader", 7, 7, 0)).isTrue();
        assertThat(isAlive("leader", 8, 7, 100)).isTrue();
        assertThat(isAlive("follower", 90, 7, 200)).isTrue();
        assertThat(isAlive("leader", 90, 7, 300)).isTrue();
    }
}
