package io.meshkit.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.raft.RatisReplica;
import io.meshkit.raft.SnapshotPolicy;
import io.meshkit.raft.TestConfigs;
import io.meshkit.testing.Await;
import io.meshkit.testing.Slow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member that fetches a checkpoint has it installed, whichever member leads by then. */
@Order(1)
@Slow
class CatchingUpTest {
    /** Takes no snapshots by itself; drops all log that one covers. */
    private static final SnapshotPolicy BY_HAND = TestConfigs.snapshots(100_000, 0, 0, 8192);

    @TempDir
    Path root;

    /**
     * @param secondDroppedLog whether the next leader lacks a part of the log that the member needs, too
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void leaderChangesWhileAMemberFetches_itCatchesUpWithTheNewOne(boolean secondDroppedLog) throws Exception {
        try (TestQuorum quorum = new TestQuorum(root, 3, BY_HAND)) {
            quorum.startAll();
            quorum.put("a");
            RatisReplica first = quorum.leader();
            RatisReplica away = quorum.follower();
            RatisReplica second = quorum.all().stream()
                    .filter(replica -> replica != first && replica != away)
                    .findFirst()
                    .orElseThrow();
            quorum.requireSameState();
            quorum.stop(away.self());
            put(quorum, 300);
            if (secondDroppedLog) {
                second.createSnapshot().get(TestQuorum.DEADLINE_MS, TimeUnit.MILLISECONDS);
            }
            put(quorum, 300);
            first.createSnapshot().get(TestQuorum.DEADLINE_MS, TimeUnit.MILLISECONDS);
            quorum.holdFetches();
            quorum.start(away.self());
            Path fetch = quorum.directory(away.self()).resolve("db").resolve("fetch");
            Await.until("the fetch to begin", () -> Files.exists(fetch));
            quorum.handOver(second);
            quorum.releaseFetches();
            Await.until("the fetch to end", () -> !quorum.fetches.isEmpty());
            quorum.put("later");
            quorum.requireSameState();
            quorum.stop(away.self());
            quorum.put("meanwhile");
            quorum.start(away.self());
            quorum.requireSameState();
            assertThat(quorum.fatals).isEmpty();
        }
    }

    private static void put(TestQuorum quorum, int times) throws Exception {
        for (int i = 0; i < times; i++) {
            quorum.put("k" + i);
        }
    }
}
