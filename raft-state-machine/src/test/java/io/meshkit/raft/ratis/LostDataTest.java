package io.meshkit.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.raft.Incarnations;
import io.meshkit.raft.Member;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.RatisReplica;
import io.meshkit.raft.ReplicaConfig;
import io.meshkit.raft.SnapshotPolicy;
import io.meshkit.raft.StartupException;
import io.meshkit.raft.TestConfigs;
import io.meshkit.raft.identity.LostData;
import io.meshkit.raft.identity.StartsFile;
import io.meshkit.storage.DurableFiles;
import io.meshkit.testing.Await;
import io.meshkit.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members whose data directory has forgotten what they acknowledged. */
@Order(1)
@Slow
class LostDataTest {
    private static final SnapshotPolicy SNAPSHOTS = TestConfigs.snapshots(200, 100, 1 << 20);

    @TempDir
    Path root;

    private Path copy;

    @BeforeEach
    void copies() {
        copy = root.resolve("copy");
    }

    @Test
    void oldCopyOfADirectory_winsNoElectionAndLosesNothing() throws Exception {
        try (TestQuorum quorum = new TestQuorum(root, 3, SNAPSHOTS)) {
            NodeId first = TestQuorum.node(1);
            NodeId second = TestQuorum.node(2);
            NodeId third = TestQuorum.node(3);
            quorum.startAll();
            quorum.put("a");
            quorum.requireSameState();
            quorum.stop(third);
            copy(quorum.directory(third), copy);
            quorum.start(third);
            quorum.put("b");
            quorum.requireSameState();
            awaitKnown(quorum, second, third);
            quorum.stop(second);
            quorum.put("only on the first and the third");
            quorum.stopAll();
            DurableFiles.deleteTree(quorum.directory(third));
            copy(copy, quorum.directory(third));

            quorum.start(second);
            quorum.start(third);
            Await.until("the old copy to be known", () -> !quorum.restarts.isEmpty());
            assertThat(quorum.restarts.getFirst()).contains("old copy");
            assertThat(quorum.all()).noneMatch(replica -> replica.status().leaderReady());
            assertThat(quorum.get(third).problemDescription()).isPresent();
            quorum.stop(third);
            assertThatThrownBy(() -> quorum.start(third))
                    .isInstanceOf(StartupException.class)
                    .hasMessageContaining("old copy");

            quorum.start(first);
            assertThat(quorum.read(quorum.get(second), "only on the first and the third"))
                    .isEqualTo(1);
            assertThat(quorum.fatals).isEmpty();
        }
    }

    @Test
    void copyOfARunningFollower_isRecognizedByAnAppend() throws Exception {
        try (TestQuorum quorum = new TestQuorum(root, 3, SNAPSHOTS)) {
            Roles roles = started(quorum);
            copy(quorum.directory(roles.follower()), copy);
            // The third member stays, so that the leader keeps its majority and goes on sending appends.
            quorum.put("acknowledged");
            RatisReplica leader = quorum.get(roles.leader());
            long index = leader.status().committedIndex();
            Await.until(
                    "the followers to acknowledge the entry",
                    () -> leader.followers().stream().allMatch(follower -> follower.matchIndex() >= index));
            rollBack(quorum, roles.follower());

            quorum.notGreeted.add(roles.leader());
            quorum.start(roles.follower());

            awaitRecognized(quorum);
        }
    }

    @Test
    void copyOfARunningFollower_isRecognizedByAFormerLeaderAndLosesNothing() throws Exception {
        try (TestQuorum quorum = new TestQuorum(root, 3, SNAPSHOTS)) {
            Roles roles = started(quorum);
            copy(quorum.directory(roles.follower()), copy);
            quorum.stop(roles.third());
            quorum.put("acknowledged");
            rollBack(quorum, roles.follower());
            Await.until(
                    "the leader to step down", () -> !quorum.get(roles.leader()).isLeader());

            quorum.start(roles.follower());
            awaitRecognized(quorum);
            quorum.stop(roles.leader());
            quorum.start(roles.third());
            assertThat(quorum.get(roles.follower()).problemDescription()).isPresent();
            quorum.stop(roles.follower());
            assertThatThrownBy(() -> quorum.start(roles.follower()))
                    .isInstanceOf(StartupException.class)
                    .hasMessageContaining("old copy");

            quorum.start(roles.leader());
            assertThat(quorum.read(quorum.get(roles.third()), "acknowledged")).isEqualTo(1);
            assertThat(quorum.fatals).isEmpty();
        }
    }

    @Test
    void copyOfARunningLeader_isRecognizedByAFollower() throws Exception {
        try (TestQuorum quorum = new TestQuorum(root, 3, SNAPSHOTS)) {
            Roles roles = started(quorum);
            copy(quorum.directory(roles.leader()), copy);
            quorum.stop(roles.third());
            quorum.put("acknowledged");
            quorum.requireSameState();
            rollBack(quorum, roles.leader());

            quorum.start(roles.leader());

            awaitRecognized(quorum);
        }
    }

    @Test
    void lostMajority_isNamedByTheRemainingMember() throws Exception {
        try (TestQuorum quorum = new TestQuorum(root, 3, SNAPSHOTS)) {
            Roles roles = started(quorum);
            RatisReplica remaining = quorum.get(roles.leader());

            assertThat(remaining
                            .handleGreeting(roles.follower(), Incarnations.empty(0))
                            .lostMajority())
                    .isEmpty();
            assertThat(remaining.membersWithoutData()).containsExactly(roles.follower());
            assertThat(remaining
                            .handleGreeting(roles.third(), Incarnations.empty(0))
                            .lostMajority())
                    .isEqualTo(remaining.problemDescription())
                    .hasValueSatisfying(text -> assertThat(text).contains("2 of 3 voting members", "quorum recover"));

            // Its disk was only not mounted.
            remaining.handleGreeting(roles.third(), StartsFile.readHistory(quorum.directory(roles.third())));
            assertThat(remaining.problemDescription()).isEmpty();
        }
    }

    @Test
    void memberWithoutItsData_comesBackUnderItsIdAndVotes() throws Exception {
        try (TestQuorum quorum = new TestQuorum(root, 3, SNAPSHOTS)) {
            quorum.startAll();
            for (int i = 0; i < 500; i++) {
                quorum.put("k" + i);
            }
            RatisReplica lost = quorum.follower();
            Member member = lost.membership().find(lost.self()).orElseThrow();
            quorum.stop(lost.self());
            DurableFiles.deleteTree(quorum.directory(lost.self()));
            ReplicaConfig config = TestConfigs.withoutFormatting(quorum.config(lost.self()));
            assertThat(LostData.detect(config)).isPresent();

            quorum.change(now -> now.membersWithout(lost.self()));
            LostData.reset(config, quorum.leader().membership().logIndex());
            RatisReplica back = quorum.start(config);
            assertThat(back.removalIndex()).isPresent();
            quorum.change(now -> now.membersWith(member));
            Await.until("it to be a member again", () -> back.removalIndex().isEmpty());
            quorum.requireSameState();

            quorum.stop(quorum.all().stream()
                    .filter(replica -> replica != back && !replica.isLeader())
                    .findFirst()
                    .orElseThrow()
                    .self());
            quorum.put("with its vote");
            quorum.handOver(back);
            assertThat(quorum.read(back, "with its vote")).isEqualTo(1);
            assertThat(quorum.fatals).isEmpty();
            assertThat(quorum.restarts).isEmpty();
        }
    }

    private record Roles(NodeId leader, NodeId follower, NodeId third) {}

    private static Roles started(TestQuorum quorum) throws Exception {
        quorum.startAll();
        quorum.put("a");
        quorum.requireSameState();
        NodeId leader = quorum.leader().self();
        List<NodeId> others = quorum.all().stream()
                .map(RatisReplica::self)
                .filter(node -> !node.equals(leader))
                .toList();
        others.forEach(other -> awaitKnown(quorum, leader, other));
        return new Roles(leader, others.get(0), others.get(1));
    }

    private void rollBack(TestQuorum quorum, NodeId member) throws Exception {
        quorum.rollbacks++;
        quorum.stop(member);
        DurableFiles.deleteTree(quorum.directory(member));
        copy(copy, quorum.directory(member));
    }

    private static void awaitRecognized(TestQuorum quorum) {
        Await.until("the old copy to be recognized", () -> !quorum.restarts.isEmpty());
        assertThat(quorum.restarts.getFirst()).contains("old copy", "has acknowledged log entry");
    }

    private static void awaitKnown(TestQuorum quorum, NodeId by, NodeId member) {
        Await.until(by + " to know " + member, () -> {
            try {
                Incarnations shown = StartsFile.readHistory(quorum.directory(member));
                String known = Files.readString(quorum.directory(by).resolve("known-starts"));
                return known.contains(member + " 0 " + shown.count() + " "
                        + Long.toHexString(shown.ids().getLast()));
            } catch (IOException e) {
                return false;
            }
        });
    }

    private static void copy(Path from, Path to) throws Exception {
        Files.createDirectories(to);
        Process process = new ProcessBuilder("cp", "-a", from + "/.", to.toString())
                .inheritIO()
                .start();
        assertThat(process.waitFor(TestQuorum.DEADLINE_MS, TimeUnit.MILLISECONDS))
                .isTrue();
        assertThat(process.exitValue()).isZero();
    }
}
