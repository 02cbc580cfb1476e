package io.meshkit.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.process.ExternalPrograms;
import io.meshkit.raft.FatalHandler;
import io.meshkit.server.process.Mutators;
import io.meshkit.server.process.QuorumFiles;
import io.meshkit.server.process.TestQuorum;
import io.meshkit.storage.DurableFiles;
import io.meshkit.testing.Await;
import io.meshkit.v1.CreateSnapshotRequest;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.TransferLeadershipRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members whose data directory has forgotten what they acknowledged. */
@Order(5)
class LostDataIT {

    @TempDir
    Path directory;

    @Test
    void memberWhoseDataAreGoneOrOld_comesBackByItself() throws Exception {
        String lost = "node-3";
        try (TestQuorum quorum = TestQuorum.start(QuorumFiles.create(directory, 3, Map.of()), List.of(lost))) {
            Mutators mutators = new Mutators(quorum);
            mutators.start(2);
            mutators.awaitAcknowledged(50);
            quorum.makeLeader("node-1");
            quorum.kill(lost);
            Path copy = directory.resolve("copy");
            copy(data(quorum, lost), copy);
            DurableFiles.deleteTree(data(quorum, lost));
            quorum.startInJvm(lost, "node.initial-state=existing");
            quorum.awaitReady(lost);
            mutators.awaitAcknowledged(mutators.acknowledged() + 50);

            quorum.stop(lost);
            DurableFiles.deleteTree(data(quorum, lost));
            copy(copy, data(quorum, lost));
            quorum.startProcess(lost, "--set", "node.initial-state=existing");
            quorum.awaitReady(lost);
            assertThat(quorum.process(lost).output()).contains("is an old copy");
            mutators.stop();
            Await.every(100)
                    .alias("one history")
                    .until(() -> quorum.nodes().stream()
                                    .map(node -> quorum.status(node)
                                            .map(GetQuorumStatusResponse::getStateHash)
                                            .orElse(node))
                                    .distinct()
                                    .count()
                            == 1);
            // It serves reads a moment before it has its vote again.
            Await.every(100)
                    .alias("its vote")
                    .until(() -> quorum.status(lost)
                            .filter(status -> status.getTrouble().isEmpty())
                            .isPresent());
        }
    }

    /** That two members have lost what the third acknowledged cannot be known without it. */
    @Test
    void memberWhoseHistoryTheOthersHaveLost_stopsAndNamesTheRevisions() throws Exception {
        try (TestQuorum quorum = TestQuorum.inJvm(directory, 3, Map.of())) {
            register(quorum, "common");
            quorum.stopAll();
            List<String> forgetful = List.of("node-2", "node-3");
            for (String node : forgetful) {
                copy(data(quorum, node), directory.resolve("copy-" + node));
            }
            quorum.startAllInJvm();
            register(quorum, "forgotten-1");
            register(quorum, "forgotten-2");
            long revision = quorum.statusOf(quorum.leader()).getRevision();
            Await.every(100)
                    .alias("the first member to have it")
                    .until(() -> quorum.status("node-1")
                            .filter(status -> status.getRevision() == revision)
                            .isPresent());
            // On its disk, not only in its log: what a log holds beyond the store may have been acknowledged to nobody.
            TestQuorum.as(QuorumFiles.ADMIN_TOKEN, QuorumServiceGrpc.newBlockingStub(quorum.channel("node-1")))
                    .createSnapshot(CreateSnapshotRequest.getDefaultInstance());
            long term = quorum.statusOf("node-1").getTerm();
            quorum.stopAll();
            for (String node : forgetful) {
                DurableFiles.deleteTree(data(quorum, node));
                copy(directory.resolve("copy-" + node), data(quorum, node));
                quorum.startInJvm(node);
            }
            register(quorum, "instead");
            // Else the first member could lead, and the others would be in the wrong. It may have stood for election.
            while (quorum.statusOf(quorum.leader()).getTerm() < term + 4) {
                handOver(quorum);
            }
            quorum.startProcess("node-1");
            assertThat(quorum.process("node-1").exitStatus(120)).isEqualTo(FatalHandler.EXIT_STATUS);
            assertThat(quorum.process("node-1").output())
                    .contains("revisions " + (revision - 1) + " to " + revision
                            + " are different or missing on the leader");

            DurableFiles.deleteTree(data(quorum, "node-1"));
            quorum.startInJvm("node-1", "node.initial-state=existing");
            quorum.awaitReady("node-1");
        }
    }

    @Test
    void onlyMemberWithoutData_refusesToStart() throws Exception {
        try (TestQuorum quorum = TestQuorum.inJvm(directory, 1, Map.of())) {
            quorum.stopAll();
            DurableFiles.deleteTree(data(quorum, "node-1"));
            quorum.startProcess("node-1", "--set", "node.initial-state=existing");
            assertThat(quorum.process("node-1").exitStatus(120)).isNotZero();
            assertThat(quorum.process("node-1").output()).contains("node-1 is the only member");
        }
    }

    private static Path data(TestQuorum quorum, String node) {
        return quorum.member(node).directory().resolve("data");
    }

    private static void register(TestQuorum quorum, String peer) throws InterruptedException {
        TestQuorum.eventually(() -> TestQuorum.as(
                        QuorumFiles.ADMIN_TOKEN, PeerServiceGrpc.newBlockingStub(quorum.channel(leader(quorum))))
                .registerPeer(RegisterPeerRequest.newBuilder()
                        .setPeer(Peer.newBuilder().setId(peer).setRole("worker"))
                        .build()));
    }

    private static void handOver(TestQuorum quorum) throws InterruptedException {
        TestQuorum.eventually(() -> TestQuorum.as(
                        QuorumFiles.ADMIN_TOKEN, QuorumServiceGrpc.newBlockingStub(quorum.channel(leader(quorum))))
                .transferLeadership(TransferLeadershipRequest.getDefaultInstance()));
    }

    private static String leader(TestQuorum quorum) {
        try {
            return quorum.leader();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static void copy(Path from, Path to) throws IOException, InterruptedException {
        Files.createDirectories(to);
        ExternalPrograms.run("cp", "-a", from + "/.", to.toString());
    }
}
