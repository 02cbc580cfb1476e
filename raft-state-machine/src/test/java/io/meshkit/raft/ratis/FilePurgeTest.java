package io.meshkit.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.raft.RatisReplica;
import io.meshkit.raft.TestConfigs;
import io.meshkit.raft.TestState;
import io.meshkit.raft.log.LogFiles;
import io.meshkit.raft.log.LogSize;
import io.meshkit.storage.DurableFiles;
import io.meshkit.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member reports a purge as complete only once it has checked its own files. */
class FilePurgeTest {
    @TempDir
    Path root;

    @Test
    void purge_waitsForAFullLogFile_andForAnEarlierCheckpoint() throws Exception {
        try (TestQuorum quorum = new TestQuorum(root, 1, TestConfigs.snapshots(100_000, 100_000, 0, 8192))) {
            quorum.startAll();
            RatisReplica member = quorum.leader();
            Path log = LogFiles.directory(quorum.config(member.self()));
            Path checkpoint = root.resolve("sending");
            AtomicInteger refusals = new AtomicInteger();
            member.setLogPadding(() -> refusals.incrementAndGet() < 0);
            member.checkpoint(checkpoint);

            quorum.put("purge");
            long purgeIndex = member.applied().index();
            Await.until(() -> refusals.get() > 1);
            assertThat(member.purgesCompleted()).isZero();

            member.setLogPadding(() -> member.propose(TestState.set("x".repeat(1_000)), TestQuorum.DEADLINE_MS)
                            .join()
                    != null);
            Await.until(() -> hasRewrittenItsStore(quorum.directory(member.self())));
            assertThat(LogSize.firstIndexes(log)).isNotEmpty().allMatch(first -> first > purgeIndex);
            assertThat(member.purgesCompleted()).isZero();

            DurableFiles.deleteTree(checkpoint);
            Await.until(() -> member.purgesCompleted() == 1);
            assertThat(quorum.fatals).isEmpty();
        }
    }

    private static boolean hasRewrittenItsStore(Path directory) throws IOException {
        return DurableFiles.list(directory.resolve("db")).stream()
                .anyMatch(store -> Files.exists(store.resolve("PURGED")));
    }
}
