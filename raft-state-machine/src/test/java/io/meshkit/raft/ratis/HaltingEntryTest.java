package io.meshkit.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.raft.NodeId;
import io.meshkit.raft.SnapshotPolicy;
import io.meshkit.raft.TestState;
import io.meshkit.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The way out when no member can apply an entry. */
class HaltingEntryTest {
    @TempDir
    Path root;

    @Test
    void skippedEntry_letsTheMemberServeAgain_withAllOtherWrites() throws Exception {
        try (TestQuorum quorum = new TestQuorum(root, 1, SnapshotPolicy.defaults())) {
            quorum.startAll();
            quorum.put("before");
            NodeId node = quorum.leader().self();
            long index = quorum.leader().status().logEndIndex() + 1;
            var unused = quorum.leader().propose(TestState.unknown(), TestQuorum.DEADLINE_MS);
            Await.until("the member to halt", () -> !quorum.fatals.isEmpty());
            quorum.stop(node);
            quorum.fatals.clear();

            Files.createFile(quorum.directory(node).resolve("skip-entry-" + index));
            quorum.start(node);

            quorum.put("after");
            assertThat(quorum.read(quorum.leader(), "before")).isEqualTo(1);
            assertThat(quorum.fatals).isEmpty();
        }
    }
}
