package io.meshkit.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.raft.NodeId;
import io.meshkit.raft.RatisReplica;
import io.meshkit.raft.SnapshotPolicy;
import io.meshkit.raft.log.LogFiles;
import io.meshkit.testing.Await;
import io.meshkit.testing.Slow;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How much log a snapshot leaves, in real files. */
@Slow
class LogRetentionTest {
    private static final int FILE_BYTES = 8 << 10;
    private static final int ENTRY_BYTES = 1 << 10;
    private static final long KEPT_BYTES = 40 * ENTRY_BYTES;

    @TempDir
    Path root;

    private static SnapshotPolicy keeping(long entries, long bytes) {
        return new SnapshotPolicy(100_000, Duration.ofMinutes(10), entries, 0, FILE_BYTES, Long.MAX_VALUE, bytes);
    }

    @ParameterizedTest
    @CsvSource({"40,1000000000", "200000," + KEPT_BYTES})
    void snapshot_keepsWhatTheLowerLimitAllows(long entries, long bytes) throws Exception {
        try (TestQuorum quorum = new TestQuorum(root, 1, keeping(entries, bytes))) {
            quorum.startAll();
            RatisReplica replica = quorum.leader();
            put(quorum, 200);
            assertThat(logBytes(quorum, replica.self())).isGreaterThan(200 * ENTRY_BYTES);
            snapshotAndAwaitPurge(quorum, replica);
            var before = TestQuorum.dump(replica);
            quorum.stopAll();

            assertThat(logBytes(quorum, replica.self())).isGreaterThanOrEqualTo(KEPT_BYTES - FILE_BYTES);
            quorum.startAll();
            assertThat(TestQuorum.dump(quorum.leader())).isEqualTo(before);
            assertThat(quorum.fatals).isEmpty();
        }
    }

    @Test
    void memberThatWasAway_needsACheckpointOnlyBeyondTheBytesKept() throws Exception {
        try (TestQuorum quorum = new TestQuorum(root, 3, keeping(200_000, KEPT_BYTES))) {
            quorum.startAll();
            put(quorum, 100);
            missAndReturn(quorum, 10);
            assertThat(quorum.fetches).isEmpty();
            missAndReturn(quorum, 100);
            assertThat(quorum.fetches).isNotEmpty();
            assertThat(quorum.fatals).isEmpty();
        }
    }

    private static void missAndReturn(TestQuorum quorum, int entries) throws Exception {
        quorum.requireSameState();
        NodeId away = quorum.follower().self();
        quorum.stop(away);
        put(quorum, entries);
        for (RatisReplica replica : quorum.all()) {
            snapshotAndAwaitPurge(quorum, replica);
        }
        quorum.start(away);
        quorum.requireSameState();
    }

    private static void snapshotAndAwaitPurge(TestQuorum quorum, RatisReplica replica) {
        Await.until("the log of " + replica.self() + " to shrink", () -> {
            replica.createSnapshot().join();
            return logBytes(quorum, replica.self()) <= KEPT_BYTES + 3 * FILE_BYTES;
        });
    }

    private static void put(TestQuorum quorum, int times) throws Exception {
        for (int i = 0; i < times; i++) {
            quorum.put(i + "k".repeat(ENTRY_BYTES));
        }
    }

    private static long logBytes(TestQuorum quorum, NodeId node) {
        try {
            File[] files = LogFiles.directory(quorum.config(node)).toFile().listFiles();
            return Stream.of(files)
                    .filter(file -> file.getName().startsWith("log_"))
                    .mapToLong(File::length)
                    .sum();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
