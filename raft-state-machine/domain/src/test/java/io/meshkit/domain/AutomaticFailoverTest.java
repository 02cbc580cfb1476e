package io.meshkit.domain;

import static io.meshkit.domain.clusters.ClusterKind.CLUSTER;
import static io.meshkit.v1.ClusterState.CLUSTER_STATE_ACTIVE;
import static io.meshkit.v1.ClusterState.CLUSTER_STATE_DRAINING;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.failover.FailoverMonitor;
import io.meshkit.domain.failover.Renewals;
import io.meshkit.domain.rows.PositionTokens;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.ActionPolicy;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.Binding;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.Credential;
import io.meshkit.v1.FailOverClusterRequest;
import io.meshkit.v1.FailoverMode;
import io.meshkit.v1.FailoverPolicy;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.InstallQuorumKeyRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PutActionPolicyRequest;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.ReplicationScope;
import io.meshkit.v1.StartReplicationRequest;
import io.meshkit.v1.UpdateClusterRequest;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Cluster a is active. Each of a, b and c has one peer with its own name, and the two others as its targets. */
class AutomaticFailoverTest {
    private final Registry registry = new Registry().atNewestLevel();
    private final FailoverMonitor monitor = new FailoverMonitor(Renewals.UNKNOWN);

    @BeforeEach
    void createClusters() {
        ok(Make.create(cluster("a", "b", "c").setState(CLUSTER_STATE_ACTIVE).build()));
        ok(Make.create(cluster("b", "a", "c").build()));
        ok(Make.create(cluster("c", "a", "b").build()));
        List.of("a", "b", "c").forEach(id -> ok(up(id)));
        run(60);
    }

    @AfterEach
    void close() {
        registry.close();
    }

    private static Cluster.Builder cluster(String id, String... targets) {
        return Make.descriptor(id)
                .setReady(true)
                .setFailoverPolicy(FailoverPolicy.newBuilder()
                        .setMode(FailoverMode.FAILOVER_MODE_AUTOMATIC)
                        .addAllTargets(List.of(targets))
                        .setUnhealthyFor(Times.duration(10_000)));
    }

    private static Message policyOfA(Consumer<FailoverPolicy.Builder> change) {
        Cluster.Builder cluster = cluster("a", "b", "c");
        change.accept(cluster.getFailoverPolicyBuilder());
        return Make.updateCluster(cluster.build(), "failover_policy");
    }

    private static Message up(String id) {
        return Make.leased(id, 10_000).toBuilder()
                .setPeer(Peer.newBuilder().setId(id).setClusterId(id))
                .build();
    }

    private static Message down(String id) {
        return Make.leave(id, 0);
    }

    private static Message ready(String id, boolean ready) {
        return Make.updateCluster(Make.descriptor(id).setReady(ready).build(), "ready");
    }

    private static Message approval(String rpcName, String cluster) {
        return PutActionPolicyRequest.newBuilder()
                .setActionPolicy(ActionPolicy.newBuilder()
                        .setId("two-people")
                        .addVerbs(rpcName)
                        .addClusters(cluster)
                        .setRequiredApprovals(1))
                .build();
    }

    /** Gives the quorum the id that the returned request expects. */
    private StartReplicationRequest.Builder replicateAs(String region) {
        registry.seedAccess();
        StartReplicationRequest.Builder request = Mesh.start(region);
        registry.apply(Commands.wrapAsSystem(
                InstallQuorumKeyRequest.newBuilder()
                        .setKey(ByteString.copyFrom(new byte[PositionTokens.KEY_BYTES]))
                        .setClusterId(request.getRegion().getQuorumId())
                        .build(),
                "meshkit:upkeep"));
        return request;
    }

    private void ok(Message... requests) {
        for (Message request : requests) {
            assertThat(registry.mutate(Registry.ROOT, request).error()).isNull();
        }
    }

    private FailoverMonitor.Findings check(long term) {
        return monitor.check(registry.store, term, registry.nowMs, registry.nowMs);
    }

    private Registry.Answer apply(FailOverClusterRequest request) {
        return registry.apply(Commands.wrapAsSystem(request, FailoverMonitor.PRINCIPAL));
    }

    /** Acts as the leader, once a second, and returns the clusters that are then active. */
    private List<String> run(int seconds) {
        for (int i = 0; i < seconds; i++) {
            registry.nowMs += 1_000;
            check(1).failovers()
                    .forEach(request -> assertThat(apply(request).error()).isNull());
        }
        return CLUSTER.all(registry.store).stream()
                .filter(cluster -> cluster.getState() == CLUSTER_STATE_ACTIVE)
                .map(Cluster::getId)
                .toList();
    }

    private FailOverClusterRequest proposal() {
        ok(down("a"));
        run(10);
        registry.nowMs += 1_000;
        return check(1).failovers().getFirst();
    }

    @Test
    void deadCluster_failsOverAfterItsTime_inOneAuditedRevision() {
        ok(down("a"));

        assertThat(run(10)).containsExactly("a");
        assertThat(run(1)).containsExactly("b");

        AuditEntry entry = registry.journal.getLast();
        assertThat(entry.getVerb()).isEqualTo("FailOverCluster");
        assertThat(entry.getActor()).isEqualTo("meshkit:failover");
        assertThat(entry.getReason()).contains("no healthy peer for 10 s");
        assertThat(entry.getChangesList()).extracting(RecordChange::getName).containsExactly("b", "a");
        assertThat(StateMeta.failoverEpoch(registry.store)).isEqualTo(2);
    }

    @Test
    void peerThatReturns_restartsTheTimer() {
        ok(down("a"));
        run(9);
        ok(up("a"));
        run(1);
        ok(down("a"));

        assertThat(run(10)).containsExactly("a");
    }

    @Test
    void allPeersCutOff_theClusterThatReturnsFirstDoesNotWin() {
        ok(down("a"), down("b"), down("c"));
        ok(Make.register(
                Peer.newBuilder().setId("without-lease").setClusterId("b").build()));
        run(100);
        assertThat(check(1).blocked())
                .containsEntry("a", "b has no healthy peer with a lease; c has no healthy peer with a lease");

        ok(up("b"));
        run(9);
        ok(up("a"));

        assertThat(run(100)).containsExactly("a");
    }

    static List<Message> changesThatExcludeB() {
        return List.of(
                down("b"),
                Make.cordon("b"),
                ready("b", false),
                Make.state("b", CLUSTER_STATE_DRAINING),
                approval("Promote*", "b"),
                policyOfA(policy -> policy.setTargets(0, "missing")));
    }

    @ParameterizedTest
    @MethodSource("changesThatExcludeB")
    void unsuitableTarget_isSkipped_evenAfterTheProposal(Message change) {
        FailOverClusterRequest request = proposal();
        ok(change);

        assertThat(apply(request).code()).isEqualTo(ErrorCode.PRECONDITION_FAILED);
        assertThat(run(1)).containsExactly("c");
    }

    static List<Message> changesThatKeepA() {
        return List.of(
                up("a"),
                approval("DemoteCluster", "a"),
                policyOfA(FailoverPolicy.Builder::clearUnhealthyFor),
                policyOfA(policy -> policy.setMode(FailoverMode.FAILOVER_MODE_MANUAL)));
    }

    @ParameterizedTest
    @MethodSource("changesThatKeepA")
    void failover_isPrevented_evenAfterTheProposal(Message change) {
        FailOverClusterRequest request = proposal();
        ok(change);

        assertThat(apply(request).code()).isEqualTo(ErrorCode.PRECONDITION_FAILED);
        assertThat(run(100)).containsExactly("a");
    }

    @Test
    void newTerm_waits_andRejectsTheDecisionOfAnother() {
        assertThat(apply(proposal().toBuilder().setTerm(2).build()).code()).isEqualTo(ErrorCode.STALE_FENCING_TOKEN);

        assertThat(check(2).failovers()).isEmpty();
        registry.nowMs += 29_999;
        assertThat(check(2).failovers()).isEmpty();
        registry.nowMs += 1;
        assertThat(check(2).failovers()).hasSize(1);
    }

    @Test
    void secondFailover_waitsForTheCooldown_andGoesBackOnlyIfAnOperatorAllowsIt() {
        apply(proposal());
        ok(up("a"), down("b"));
        monitor.reset();

        assertThat(run(599)).containsExactly("b");
        assertThat(check(1).blocked().get("b")).contains("cooldown");
        assertThat(run(11)).containsExactly("c");
        ok(down("c"));
        assertThat(run(700)).containsExactly("c");
        ok(ready("a", true));
        assertThat(run(11)).containsExactly("a");
    }

    @Test
    void twoClusters_canShareATarget() {
        ok(Make.promote("c"), down("a"), down("c"));

        assertThat(run(11)).containsExactly("b");
    }

    @Test
    void policy_needsTheRightsForTheSameFailoverByHand() {
        registry.seedAccess();
        ok(GrantAccessRequest.newBuilder()
                .setForce(true)
                .setBinding(Binding.newBuilder()
                        .setId("team")
                        .setPrincipal("team")
                        .setRole("mesh.operate")
                        .addClusters("a")
                        .addClusters("b")
                        .addClusters("d"))
                .build());
        Caller team =
                new Caller("team", Credential.newBuilder().setMethod("test").build());

        assertThat(registry.mutate(team, ready("a", false)).error()).isNull();
        assertThat(registry.mutate(
                                team, policyOfA(policy -> policy.clearTargets().addTargets("b")))
                        .error())
                .isNull();
        for (String target : List.of("c", "missing")) {
            for (Message request : List.of(
                    policyOfA(policy -> policy.setTargets(1, target)),
                    Make.create(cluster("d", target).build()))) {
                assertThat(registry.mutate(team, request).error().getMessage())
                        .contains("PromoteCluster on cluster " + target);
            }
        }
    }

    @Test
    void region_neverFailsOverAutomatically_butItsModeIsStillAccepted() {
        ok(replicateAs("a").build(), down("a"));

        assertThat(run(100)).containsExactly("a");
        assertThat(check(1).blocked()).isEmpty();
        ok(policyOfA(FailoverPolicy.Builder::clearUnhealthyFor));
        for (Message request :
                List.of(policyOfA(policy -> {}), Make.create(cluster("d", "a").build()))) {
            assertThat(registry.mutate(Registry.ROOT, request).error().getMessage())
                    .contains("a is a region");
        }
    }

    @Test
    void peersThatMayRegisterInAnotherRegion_areNotTakenForDead() {
        ok(
                replicateAs("home")
                        .setScope(ReplicationScope.newBuilder().addKinds("config"))
                        .build(),
                down("a"));

        assertThat(run(100)).containsExactly("a", "home");
        assertThat(check(1).blocked()).isEmpty();
        ok(Make.updateCluster(Make.descriptor("a").setRegion("home").build(), "region"));
        assertThat(run(11)).containsExactly("b", "home");
    }

    @Test
    void invalidPolicy_isRejected() {
        assertThat(List.of(
                        policyOfA(FailoverPolicy.Builder::clearTargets),
                        policyOfA(policy -> policy.setUnhealthyFor(Times.duration(4_999))),
                        policyOfA(policy -> policy.setCooldown(Times.duration(86_400_001)))))
                .extracting(request -> registry.mutate(request).code())
                .containsOnly(ErrorCode.INVALID_REQUEST);
    }

    @Test
    void removingTheNewFields_needsLevel4_becauseOlderMembersWouldRejectIt() {
        Message request = UpdateClusterRequest.newBuilder()
                .addMergePaths("failover_policy.unhealthy_for")
                .build();

        assertThat(FeatureGatedFields.FOR_COMMANDS.requiredLevel(Commands.wrap(request, "alice")))
                .isEqualTo(4);
    }
}
