package io.meshkit.server.quorum.clocks;

import static io.meshkit.server.process.QuorumFiles.ADMIN_TOKEN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import io.meshkit.api.ErrorCode;
import io.meshkit.server.process.QuorumFiles;
import io.meshkit.server.process.TestQuorum;
import io.meshkit.server.runtime.clock.AdjustableClock;
import io.meshkit.testing.Await;
import io.meshkit.testing.Slow;
import io.meshkit.v1.AccessServiceGrpc;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.AuditServiceGrpc;
import io.meshkit.v1.Binding;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.IssueTokenRequest;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.RepairClockRequest;
import io.meshkit.v1.RepairClockResponse;
import io.omnirelay.transport.GrpcErrors;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Running nodes whose system clocks jump. */
@Order(20)
@Timeout(180)
@Slow
class ClockJumpTest {
    private static final Duration JUMP = Duration.ofDays(100);
    private static final String FIRST = "node-1";

    @TempDir
    Path directory;

    private TestQuorum quorum;
    private String appToken;
    private int peers;

    private void start(int nodes) throws Exception {
        quorum = TestQuorum.inJvm(
                directory,
                nodes,
                Map.of(
                        "raft",
                        QuorumFiles.STEADY_LEADER,
                        "journal",
                        "{age-max-ms: 2592000000, check-interval-ms: 100}"));
        var access = TestQuorum.as(ADMIN_TOKEN, AccessServiceGrpc.newBlockingStub(quorum.channel(FIRST)));
        access.grantAccess(GrantAccessRequest.newBuilder()
                .setBinding(Binding.newBuilder().setPrincipal("app").setRole("mesh.operate"))
                .build());
        appToken = access.issueToken(IssueTokenRequest.newBuilder()
                        .setPrincipal("app")
                        .setTtl(Durations.fromDays(30))
                        .build())
                .getSecret();
    }

    @AfterEach
    void stop() throws Exception {
        quorum.close();
    }

    /** Returns how far ahead of the true time the change is dated. */
    private Duration write(String token) {
        Peer peer = TestQuorum.as(token, PeerServiceGrpc.newBlockingStub(quorum.channel(FIRST)))
                .registerPeer(RegisterPeerRequest.newBuilder()
                        .setPeer(Peer.newBuilder().setId("peer-" + ++peers))
                        .build())
                .getPeer();
        return Duration.ofMillis(Timestamps.toMillis(peer.getMeta().getUpdatedAt()) - System.currentTimeMillis());
    }

    private void assertAppWritesAtTheTrueTime() {
        assertThat(write(appToken).abs()).isLessThan(Duration.ofHours(1));
    }

    private RepairClockResponse repair(String token, RepairClockRequest.Builder request) {
        return TestQuorum.as(token, QuorumServiceGrpc.newBlockingStub(quorum.channel(FIRST)))
                .repairClock(request.build());
    }

    private List<AuditEntry> history() {
        return TestQuorum.as(ADMIN_TOKEN, AuditServiceGrpc.newBlockingStub(quorum.channel(FIRST)))
                .listAudit(ListAuditRequest.getDefaultInstance())
                .getEntriesList();
    }

    private List<String> warnings(String node) throws InterruptedException {
        return quorum.statusOf(node).getClockWarningsList();
    }

    private static void assertRefused(ThrowingCallable call, ErrorCode code) {
        assertThatThrownBy(call)
                .satisfies(e -> assertThat(GrpcErrors.of(e).code()).isEqualTo(code));
    }

    @Test
    void memberWithAWrongClock_usesTheTimeOfTheOthers_andDoesNotLead() throws Exception {
        start(3);
        for (Duration jump : List.of(JUMP, JUMP.negated())) {
            quorum.makeLeader(FIRST);
            quorum.clock(FIRST).jump(jump);

            assertAppWritesAtTheTrueTime();
            Await.until(() -> !quorum.leader().equals(FIRST));
            assertThat(warnings(FIRST)).singleElement().asString().contains("system clock of node-1 is 100 days");

            quorum.clock(FIRST).jump(jump.negated());
            assertThat(warnings(FIRST)).isEmpty();
        }

        // A node that starts with a wrong clock has seen no jump. The certificates of this quorum last only a day.
        Duration ahead = Duration.ofHours(5);
        AdjustableClock clock = quorum.clock(FIRST);
        quorum.stop(FIRST);
        clock.jump(ahead);
        quorum.startInJvm(FIRST);
        quorum.awaitReady(FIRST);
        Await.until(() -> !warnings(FIRST).isEmpty());
        assertAppWritesAtTheTrueTime();

        // If all clocks have jumped, the quorum waits for an administrator.
        quorum.clock("node-2").jump(ahead);
        quorum.clock("node-3").jump(ahead);
        assertAppWritesAtTheTrueTime();
        assertThat(repair(ADMIN_TOKEN, RepairClockRequest.newBuilder()).getUnreachableList())
                .isEmpty();
        assertThat(write(ADMIN_TOKEN)).isGreaterThan(ahead.minusHours(1));
        // A follower applies the repair a little after the leader.
        for (String node : quorum.nodes()) {
            Await.until(() -> warnings(node).isEmpty());
        }
    }

    @Test
    void follower_movesLogTimeBack() throws Exception {
        start(3);
        quorum.makeLeader("node-2");
        for (Duration jump : List.of(Duration.ofHours(2), Duration.ofHours(-2))) {
            quorum.nodes().forEach(node -> quorum.clock(node).jump(jump));
            repair(ADMIN_TOKEN, RepairClockRequest.newBuilder());
            assertThat(write(ADMIN_TOKEN).compareTo(Duration.ofHours(1)) > 0).isEqualTo(jump.isPositive());
        }
    }

    @Test
    void singleNode_followsOnlyALastingJump_andItsLogTimeCanBeRepaired() throws Exception {
        start(1);
        int entries = history().size();
        quorum.clock(FIRST).jump(JUMP);
        assertAppWritesAtTheTrueTime();

        Await.until(() -> {
            quorum.advance(ClockWatch.JUMP_WAIT);
            return warnings(FIRST).isEmpty();
        });
        assertThat(write(ADMIN_TOKEN)).isGreaterThan(JUMP.minusHours(1));
        quorum.clock(FIRST)
                .jump(Duration.ofMillis(
                        System.currentTimeMillis() - quorum.clock(FIRST).millis()));
        quorum.stop(FIRST);
        quorum.startInJvm(FIRST);
        quorum.awaitReady(FIRST);

        assertThat(warnings(FIRST)).singleElement().asString().contains("in the Raft log are", "repair-clock");
        assertRefused(() -> write(appToken), ErrorCode.UNAUTHENTICATED);
        assertRefused(() -> repair(appToken, RepairClockRequest.newBuilder()), ErrorCode.FORBIDDEN);
        assertRefused(
                () -> repair(ADMIN_TOKEN, RepairClockRequest.newBuilder().setTime(Timestamps.fromSeconds(1))),
                ErrorCode.PRECONDITION_FAILED);
        repair(
                ADMIN_TOKEN,
                RepairClockRequest.newBuilder()
                        .setOptions(MutationOptions.newBuilder().setDryRun(true)));
        assertThat(warnings(FIRST)).hasSize(1);

        assertThat(Durations.toDays(
                        repair(ADMIN_TOKEN, RepairClockRequest.newBuilder()).getLogTimeMovedBack()))
                .isGreaterThanOrEqualTo(99);

        assertThat(repair(ADMIN_TOKEN, RepairClockRequest.newBuilder()).hasLogTimeMovedBack())
                .isFalse();
        assertThat(warnings(FIRST)).isEmpty();
        assertAppWritesAtTheTrueTime();
        assertThat(history())
                .hasSizeGreaterThanOrEqualTo(entries + 4)
                .extracting(AuditEntry::getVerb)
                .contains("RewindLogTime");
    }
}
