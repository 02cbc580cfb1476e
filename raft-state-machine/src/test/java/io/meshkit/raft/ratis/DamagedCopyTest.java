package io.meshkit.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.domain.LogPosition;
import io.meshkit.raft.AppliedRow;
import io.meshkit.raft.LeaderLossVote;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.PeerRpc;
import io.meshkit.raft.RatisReplica;
import io.meshkit.raft.SnapshotPolicy;
import io.meshkit.raft.StartupException;
import io.meshkit.raft.TestConfigs;
import io.meshkit.raft.TestState;
import io.meshkit.storage.CorruptionException;
import io.meshkit.storage.DurableFiles;
import io.meshkit.storage.Table;
import io.meshkit.storage.WriteBatch;
import io.meshkit.storage.rocksdb.RocksDbStore;
import io.meshkit.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A damaged store is not copied. */
class DamagedCopyTest {
    private static final SnapshotPolicy BY_HAND = TestConfigs.snapshots(100_000, 0, 0, 8192);
    private static final List<Table> TABLES = AppliedRow.addTableTo(new TestState().tables());
    private static final NodeId DAMAGED = new NodeId("damaged");
    private static final NodeId SOUND = new NodeId("sound");

    @TempDir
    Path root;

    @Test
    void leaderIsDamaged_itReportsThat_andAnotherMemberSendsTheCheckpoint() throws Exception {
        try (TestQuorum quorum = new TestQuorum(root, 3, BY_HAND)) {
            quorum.startAll();
            NodeId away = quorum.follower().self();
            quorum.stop(away);
            for (int i = 0; i < 60; i++) {
                quorum.put(i + "-".repeat(400));
            }
            RatisReplica leader = quorum.leader();
            leader.createSnapshot().get(TestQuorum.DEADLINE_MS, TimeUnit.MILLISECONDS);
            Path file = damage(new StoreDirectories(quorum.config(leader.self()).storeDirectory()).liveDirectory());

            RatisReplica returned = quorum.start(away);

            RatisReplica third = quorum.all().stream()
                    .filter(replica -> replica != leader && replica != returned)
                    .findFirst()
                    .orElseThrow();
            long index = leader.applied().index();
            Await.until(
                    () -> returned.applied().index() >= index && third.applied().index() >= index);
            assertThat(TestQuorum.dump(returned)).hasSize(60).isEqualTo(TestQuorum.dump(third));
            assertThat(quorum.fatals).isNotEmpty().allMatch(fatal -> fatal.contains(file + " is corrupted"));
        }
    }

    @Test
    void senderDoesNotVerify_theReceiverDoes_andBlamesItselfOnlyAfterTwoSenders() throws Exception {
        for (NodeId member : List.of(DAMAGED, SOUND)) {
            try (RocksDbStore store = RocksDbStore.open(root.resolve("store-" + member), TABLES)) {
                WriteBatch batch = rows();
                AppliedRow.put(batch, new LogPosition(1, 7));
                store.write(batch);
                store.checkpoint(root.resolve(member.value()));
            }
        }
        damage(root.resolve(DAMAGED.value()));
        StoreDirectories directories = new StoreDirectories(root.resolve("db"));
        Path before = directories.recover();
        SnapshotInstaller installer = new SnapshotInstaller(directories, RocksDbStore::open, TABLES, new OlderPeers());

        assertThatThrownBy(() -> installer.fetch(List.of(DAMAGED), AppliedRow.NONE, 5))
                .isInstanceOf(IOException.class)
                .matches(failure -> CorruptionException.findIn(failure).isEmpty());
        assertThat(directories.liveDirectory()).isEqualTo(before);

        Path fetched =
                installer.fetch(List.of(DAMAGED, SOUND), AppliedRow.NONE, 5).directory();
        try (RocksDbStore store = RocksDbStore.open(fetched, TABLES)) {
            store.verify(_ -> {});
            assertThat(AppliedRow.read(store).index()).isEqualTo(7);
        }

        // If every checkpoint is damaged once it is here, this disk is the likelier cause.
        damage(root.resolve(SOUND.value()));
        assertThatThrownBy(() -> installer.fetch(List.of(DAMAGED, SOUND), AppliedRow.NONE, 5))
                .isInstanceOf(CorruptionException.class);
    }

    @Test
    void survivorIsDamaged_theRecoveryNamesItsFile() throws Exception {
        UUID cluster = UUID.randomUUID();
        Path survivor = root.resolve("survivor");
        try (OfflineReplica first = OfflineReplica.empty(cluster, new TestState(), RocksDbStore::open, scratch())) {
            first.write(rows());
            first.createMembers(Map.of(SOUND, survivor), 1_000);
        }
        OfflineReplica.copyOf(survivor, cluster, new TestState(), RocksDbStore::open, scratch())
                .close();

        Path file = damage(new StoreDirectories(survivor.resolve("db")).liveDirectory());

        assertThatThrownBy(
                        () -> OfflineReplica.copyOf(survivor, cluster, new TestState(), RocksDbStore::open, scratch()))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining(file + " is corrupted");
    }

    private Path scratch() throws IOException {
        return Files.createTempDirectory(root, "scratch");
    }

    private static WriteBatch rows() {
        WriteBatch batch = new WriteBatch();
        for (int i = 0; i < 100; i++) {
            batch.put(TestState.ROWS, new byte[] {(byte) i}, new byte[] {(byte) i});
        }
        return batch;
    }

    /** Flips a byte in the first block of the rows, which opening the store does not read. */
    private static Path damage(Path store) throws IOException {
        Path file = DurableFiles.list(store).stream()
                .filter(each -> each.toString().endsWith(".sst"))
                .max(Comparator.comparingLong(each -> each.toFile().length()))
                .orElseThrow();
        byte[] bytes = Files.readAllBytes(file);
        bytes[20] ^= 1;
        Files.write(file, bytes, StandardOpenOption.WRITE);
        return file;
    }

    /** Members that send their files as they read them. */
    private final class OlderPeers implements PeerRpc {
        @Override
        public CompletableFuture<Long> currentTerm(NodeId member, long timeoutMs) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<LeaderLossVote> requestLeaderLossVote(
                NodeId member, NodeId leader, long term, long timeoutMs) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void fetchCheckpoint(NodeId member, Path directory) throws IOException {
            for (Path file : DurableFiles.list(root.resolve(member.value()))) {
                Files.copy(file, directory.resolve(file.getFileName()));
            }
        }
    }
}
