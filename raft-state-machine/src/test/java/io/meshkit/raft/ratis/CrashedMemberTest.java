package io.meshkit.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.raft.Member;
import io.meshkit.raft.Membership;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.RatisReplica;
import io.meshkit.raft.ReplicaConfig;
import io.meshkit.raft.SnapshotPolicy;
import io.meshkit.raft.TestState;
import io.meshkit.raft.identity.LostData;
import io.meshkit.raft.log.HighWaterMark;
import io.meshkit.raft.log.LogFiles;
import io.meshkit.raft.log.TestLog;
import io.meshkit.storage.CorruptionException;
import io.meshkit.storage.DurableFiles;
import io.meshkit.storage.rocksdb.RocksDbStore;
import io.meshkit.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members that start on what a crash has left of their files. */
@Slow
class CrashedMemberTest {
    private static final int LARGE = 60_000;

    @TempDir
    Path root;

    @Test
    void powerLostWhileAnEntryWasWritten_memberGoesOnWithoutIt() throws Exception {
        try (TestQuorum quorum = new TestQuorum(root, 1, SnapshotPolicy.defaults())) {
            quorum.startAll();
            quorum.put("before");
            NodeId node = quorum.leader().self();
            quorum.stop(node);
            Path store = quorum.directory(node).resolve("db");
            copy(store, root.resolve("flushed"));
            Path mark = quorum.directory(node).resolve(HighWaterMark.FILE);
            byte[] markBeforeTheWrite = Files.readAllBytes(mark);
            quorum.start(node);
            quorum.put("x".repeat(LARGE));
            quorum.stop(node);
            // What has been applied since the last flush is in the log only.
            DurableFiles.deleteTree(store);
            copy(root.resolve("flushed"), store);
            Path raft =
                    DurableFiles.list(quorum.directory(node).resolve("raft")).getFirst();
            TestLog.forgetMiddleOfLastEntry(raft, LARGE);

            // The same bytes are damage if the entry had been committed.
            assertThatThrownBy(() -> quorum.start(node))
                    .hasCauseInstanceOf(CorruptionException.class)
                    .hasMessageContaining("had committed entry");
            Files.write(mark, markBeforeTheWrite);

            quorum.start(node);
            assertThat(quorum.read(quorum.leader(), "before")).isEqualTo(1);
            assertThat(quorum.read(quorum.leader(), "x".repeat(LARGE))).isZero();
            quorum.put("after");
            assertThat(quorum.read(quorum.leader(), "after")).isEqualTo(1);
            assertThat(quorum.fatals).isEmpty();
        }
    }

    @Test
    void newestLogFileIsMissing_startFails_andARecoverySaysWhatIsLost() throws Exception {
        try (TestQuorum quorum = new TestQuorum(root, 1, SnapshotPolicy.defaults())) {
            quorum.startAll();
            quorum.put("before");
            ReplicaConfig config = quorum.config(quorum.leader().self());
            quorum.stopAll();
            copy(config.storeDirectory(), root.resolve("flushed"));
            quorum.startAll();
            quorum.put("acknowledged");
            quorum.stopAll();
            DurableFiles.deleteTree(config.storeDirectory());
            copy(root.resolve("flushed"), config.storeDirectory());
            Path newest = DurableFiles.list(LogFiles.directory(config)).stream()
                    .filter(file -> file.toString().contains("log_inprogress_"))
                    .findFirst()
                    .orElseThrow();
            Path found = Files.move(newest, root.resolve("found"));

            assertThatThrownBy(() -> quorum.start(config.self())).hasCauseInstanceOf(CorruptionException.class);
            assertThat(LostData.hasCompleteLog(config)).isFalse();
            assertThat(recoveryWarnings(config)).singleElement().asString().contains("had reached entry");

            Files.move(found, newest);
            assertThat(recoveryWarnings(config)).isEmpty();
            // A complete log can also replace the store.
            assertThat(LostData.hasCompleteLog(config)).isTrue();
            DurableFiles.deleteTree(config.storeDirectory());
            assertThat(recoveryWarnings(config)).singleElement().asString().contains("rebuilt from the Raft log");
            Files.move(newest, found);
            assertThat(String.join(" ", recoveryWarnings(config)))
                    .contains("rebuilt from the Raft log", "had reached entry");
            Files.move(found, newest);
            quorum.startAll();
            assertThat(quorum.read(quorum.leader(), "before")).isEqualTo(1);
            assertThat(quorum.read(quorum.leader(), "acknowledged")).isEqualTo(1);
        }
    }

    private List<String> recoveryWarnings(ReplicaConfig config) throws Exception {
        Path scratch = Files.createTempDirectory(root, "scratch");
        try (OfflineReplica replica = OfflineReplica.copyOf(
                config.directory(), config.clusterId(), new TestState(), RocksDbStore::open, scratch)) {
            return replica.warnings();
        }
    }

    @Test
    void killedBetweenAFetchedStoreAndItsInstall_memberGoesOnFromThatStore() throws Exception {
        try (TestQuorum quorum = new TestQuorum(root, 3, SnapshotPolicy.defaults())) {
            quorum.startAll();
            quorum.put("before");
            quorum.requireSameState();
            NodeId away = quorum.follower().self();
            quorum.stop(away);
            quorum.put("meanwhile");
            // A newer term than the one that this member has seen.
            quorum.handOver(quorum.follower());
            quorum.put("meanwhile");
            adoptStoreOf(quorum.leader(), quorum.directory(away));

            quorum.start(away);
            quorum.put("after");
            quorum.requireSameState();
            assertThat(quorum.fetches).isEmpty();
            assertThat(quorum.fatals).isEmpty();
        }
    }

    @Test
    void membersChangedBeforeTheFetchedStore_areKnownAfterAKill() throws Exception {
        try (TestQuorum quorum = new TestQuorum(root, 3, SnapshotPolicy.defaults())) {
            quorum.startAll();
            NodeId away = quorum.follower().self();
            quorum.stop(away);
            Member joiner = quorum.startJoiner();
            quorum.change(from -> from.membersWith(joiner));
            quorum.put("after the change");
            Membership members = quorum.leader().membership();
            adoptStoreOf(quorum.leader(), quorum.directory(away));
            quorum.stopAll();

            // No member is there to notify it.
            assertThat(quorum.start(away).membership()).isEqualTo(members);
        }
    }

    @Test
    void leftoversOfACrash_areNoHindrance() throws Exception {
        try (TestQuorum quorum = new TestQuorum(root, 1, SnapshotPolicy.defaults())) {
            quorum.startAll();
            quorum.put("before");
            NodeId node = quorum.leader().self();
            quorum.stop(node);
            Path directory = quorum.directory(node);
            Path raft = DurableFiles.list(directory.resolve("raft")).getFirst();
            for (Path file : List.of(
                    directory.resolve("identity.tmp"),
                    directory.resolve("db/LIVE.tmp"),
                    directory.resolve("db/fetch/000011.sst"),
                    directory.resolve("db/g-0000000002/CURRENT"),
                    raft.resolve("in_use.lock"),
                    raft.resolve("current/raft-meta.tmp"),
                    raft.resolve("current/raft-meta.conf.tmp"),
                    raft.resolve("current/log_inprogress_1000"))) {
                Files.createDirectories(DurableFiles.parentOf(file));
                Files.write(file, new byte[file.endsWith("log_inprogress_1000") ? 0 : 10]);
            }

            quorum.start(node);
            assertThat(quorum.read(quorum.leader(), "before")).isEqualTo(1);
            quorum.put("after");
            assertThat(DurableFiles.list(directory.resolve("db"))).hasSize(2);
            assertThat(quorum.fatals).isEmpty();
        }
    }

    /** What a member has on its disk when it has fetched a store and Ratis has not heard of it. */
    private static void adoptStoreOf(RatisReplica leader, Path directory) throws Exception {
        StoreDirectories stores = new StoreDirectories(directory.resolve("db"));
        Path fetched = stores.createDownloadDirectory();
        Files.delete(fetched);
        leader.checkpoint(fetched);
        stores.makeLive(fetched);
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> paths = Files.walk(from)) {
            for (Path path : paths.toList()) {
                Files.copy(path, to.resolve(from.relativize(path)));
            }
        }
    }
}
