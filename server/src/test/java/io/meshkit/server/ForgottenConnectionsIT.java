package io.meshkit.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.server.process.Firewall;
import io.meshkit.server.process.Mutators;
import io.meshkit.server.process.QuorumFiles;
import io.meshkit.server.process.TestQuorum;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.ListQuorumMembersRequest;
import io.meshkit.v1.QuorumMember;
import io.meshkit.v1.QuorumServiceGrpc;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A firewall between the members forgets connections, silently. */
@Order(11)
class ForgottenConnectionsIT {
    private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(60);

    @TempDir
    Path directory;

    private final Map<String, List<Firewall>> firewalls = new HashMap<>();

    @AfterEach
    void takeAway() throws Exception {
        for (List<Firewall> each : firewalls.values()) {
            for (Firewall firewall : each) {
                firewall.close();
            }
        }
    }

    @Test
    void followerThatTheLeaderHasLost_isBroughtUpToDateOverNewConnections() throws Exception {
        QuorumFiles files = QuorumFiles.create(directory, 3, Map.of());
        for (QuorumFiles.Member member : files.members()) {
            firewalls.put(
                    member.node(),
                    new ArrayList<>(
                            List.of(files.firewall(member, member.raft()), files.firewall(member, member.nodePort()))));
        }
        try (TestQuorum quorum = TestQuorum.start(files, List.of())) {
            Mutators mutators = new Mutators(quorum);
            mutators.start(1);
            mutators.awaitAcknowledged(20);
            String follower = behindItsFirewall(quorum);

            firewalls.get(follower).forEach(Firewall::forget);
            mutators.awaitAcknowledged(mutators.acknowledged() + 20);

            long revision = mutators.newestRevision();
            long start = System.nanoTime();
            while (revisionOf(quorum, follower) < revision && System.nanoTime() - start < LIMIT_NANOS) {
                Thread.sleep(50);
            }
            assertThat(revisionOf(quorum, follower)).isGreaterThanOrEqualTo(revision);
            mutators.stop();
        }
    }

    private static long revisionOf(TestQuorum quorum, String node) {
        return quorum.status(node).map(GetQuorumStatusResponse::getRevision).orElse(0L);
    }

    /** The first leader has notified the others of its own port, where no firewall is. */
    private static String behindItsFirewall(TestQuorum quorum) throws InterruptedException {
        String leader = quorum.leader();
        List<QuorumMember> members = TestQuorum.eventually(() -> TestQuorum.as(
                                QuorumFiles.ADMIN_TOKEN, QuorumServiceGrpc.newBlockingStub(quorum.channel(leader)))
                        .listQuorumMembers(ListQuorumMembersRequest.getDefaultInstance()))
                .getMembersList();
        return members.stream()
                .filter(member -> !member.getNode().equals(leader))
                .filter(member -> !member.getRaftAddress()
                        .endsWith(":" + quorum.member(member.getNode()).raft()))
                .findFirst()
                .orElseThrow()
                .getNode();
    }
}
