package io.meshkit.raft.ratis;

import static io.meshkit.raft.Failures.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.raft.RatisReplica;
import io.meshkit.raft.SnapshotPolicy;
import io.meshkit.raft.TestConfigs;
import io.meshkit.raft.TestState;
import io.meshkit.testing.Await;
import io.meshkit.testing.Slow;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member whose certificate holds no longer, on connections that have been open before: real Ratis and TLS. */
@Slow
class RevocationCheckTest {
    private static final SnapshotPolicy SNAPSHOTS = TestConfigs.snapshots(100_000, 0, 8192);

    @TempDir
    Path root;

    private TestQuorum quorum;

    @BeforeEach
    void start() throws Exception {
        quorum = new TestQuorum(root, 3, SNAPSHOTS);
        for (int member = 1; member <= 3; member++) {
            quorum.standings.put(TestQuorum.node(member), new TestRevocationCheck());
        }
        quorum.startAll();
        quorum.put("a");
        quorum.requireSameState();
        quorum.awaitLinks(2);
    }

    @AfterEach
    void stop() {
        quorum.close();
        assertThat(quorum.fatals).isEmpty();
    }

    private List<RatisReplica> others(RatisReplica than) {
        return quorum.all().stream().filter(replica -> replica != than).toList();
    }

    @Test
    void messages_whoseSenderHolds_costNoQuestion() throws Exception {
        TestRevocationCheck standing = quorum.standings.get(quorum.follower().self());
        long before = standing.asked.get();

        for (int i = 0; i < 20; i++) {
            quorum.put("k" + i);
        }
        quorum.requireSameState();

        // A connection may have been made anew meanwhile.
        assertThat(standing.asked.get() - before).isLessThan(10);
    }

    @Test
    void leader_isRefusedOnItsOpenStreams_andTheOthersGoOn() throws Exception {
        RatisReplica former = quorum.leader();
        List<RatisReplica> others = others(former);

        others.forEach(other -> quorum.standings.get(other.self()).out(former.self()));
        others.forEach(other -> other.disconnect(former.self()));

        Await.until(
                "one of the others to lead, and the former leader to see that it does not",
                () -> others.stream().anyMatch(other -> other.status().leaderReady())
                        && !former.status().leaderReady());
        quorum.put("b");
        assertThat(TestQuorum.dump(quorum.leader())).containsKey("b");
        assertThat(TestQuorum.dump(former)).containsKey("a").doesNotContainKey("b");

        others.forEach(other -> quorum.standings.get(other.self()).in(former.self()));
        quorum.put("c");
        quorum.requireSameState();
    }

    @Test
    void follower_getsNothingAndCountsForNothing_onceItsConnectionsAreCut() throws Exception {
        RatisReplica out = quorum.follower();
        others(out).forEach(other -> quorum.standings.get(other.self()).out(out.self()));
        others(out).forEach(other -> other.disconnect(out.self()));

        quorum.put("b");

        RatisReplica leader = quorum.leader();
        assertThat(TestQuorum.dump(leader)).containsKey("b");
        assertThat(TestQuorum.dump(out)).containsKey("a").doesNotContainKey("b");
        others(out).stream()
                .map(RatisReplica::self)
                .filter(node -> !node.equals(leader.self()))
                .forEach(quorum::stop);
        assertThat(failureOf(leader.propose(TestState.set("d"), 1_000)))
                .as("the leader and whoever is out are no majority")
                .isNotNull();
        assertThat(TestQuorum.dump(out)).doesNotContainKey("d");
        assertThat(TestQuorum.dump(leader)).doesNotContainKey("d");
    }
}
