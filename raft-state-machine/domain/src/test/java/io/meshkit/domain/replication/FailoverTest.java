package io.meshkit.domain.replication;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.Make;
import io.meshkit.domain.Mesh;
import io.meshkit.domain.Registry;
import io.meshkit.domain.kernel.Journal;
import io.meshkit.domain.kernel.Topology;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.ActionPolicy;
import io.meshkit.v1.ApproveMutationRequest;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.Binding;
import io.meshkit.v1.CampaignResponse;
import io.meshkit.v1.FailoverStep;
import io.meshkit.v1.FenceWritesRequest;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.LeaveReplicationRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PreflightCheck;
import io.meshkit.v1.PromoteRegionRequest;
import io.meshkit.v1.PutActionPolicyRequest;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.RejoinRegionRequest;
import io.meshkit.v1.ReplicationMutationResponse;
import io.meshkit.v1.ReplicationScope;
import io.meshkit.v1.Shard;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FailoverTest {
    private final Mesh mesh = new Mesh(ReplicationScope.getDefaultInstance(), "eu", "us", "ap");

    @Test
    void planned_waitsForTheLastChange_thenChangesEpochAndRoutingAtOnce() {
        mesh.accept("eu", Make.register("a"));
        mesh.accept("eu", mesh.promotion("eu", "us").build());
        Message waiting = Registry.with(Make.register("b"), options -> options.setRequestId("waiting"));

        assertThat(mesh.mutate("eu", waiting).code().retryable()).isTrue();
        assertThat(mesh.mutate("us", waiting).isRejected()).isTrue();
        assertThat(mesh.step("eu")).isFalse();
        mesh.step("us");
        mesh.step("us");
        mesh.step("eu");
        assertThat(mesh.regions.get("eu").journal.getLast().getChangesList())
                .extracting(RecordChange::getName)
                .containsExactly("eu", "us", "mesh");
        mesh.settle();

        assertThat(mesh.mutate("eu", waiting).error().getPrimary().getRegion()).isEqualTo("us");
        assertThat(mesh.records("ap")).isEqualTo(mesh.records("us"));
        assertThat(RegionStates.findClusterMismatches(mesh.store("ap"))).isEmpty();
        assertThat(step("eu")).isEqualTo(FailoverStep.FAILOVER_STEP_DONE);
        mesh.accept("us", waiting);
    }

    @Test
    void planned_keepsEtagsAndRetries() {
        Message register = Registry.with(Make.register("a"), options -> options.setRequestId("once"));
        Registry.Answer first = mesh.accept("eu", register);
        mesh.accept("eu", mesh.promotion("eu", "us").build());
        mesh.settle();
        Message guarded = Registry.with(
                Make.cordon("a"), options -> options.setIfMatch(first.result().getEtag()));

        Peer cordoned = mesh.accept("us", guarded).record("peer");
        Registry.Answer retried = mesh.accept("us", register);

        assertThat(cordoned.getMeta().getVersionVectorOrThrow("us"))
                .isGreaterThan(cordoned.getMeta().getVersionVectorOrThrow("eu"));
        assertThat(mesh.mutate("us", guarded).code()).isEqualTo(ErrorCode.REVISION_MISMATCH);
        assertThat(retried.result().getReplayed()).isTrue();
        assertThat(retried.<Peer>record("peer")).isEqualTo(first.record("peer"));
        assertThat(Journal.get(mesh.store("us"), retried.result().getRevision()).getRequestId())
                .isEqualTo("once");
    }

    @Test
    void planned_targetLostBeforeTheHandOver_isAborted() {
        mesh.accept("eu", mesh.promotion("eu", "us").build());
        mesh.away.add("us");
        mesh.regions.get("eu").nowMs += 5_000;
        mesh.settle();

        assertThat(step("eu")).isEqualTo(FailoverStep.FAILOVER_STEP_ABORTED);
        mesh.accept("eu", Make.register("a"));
    }

    @Test
    void planned_targetLostAfterTheHandOver_failsClosed() {
        mesh.accept("eu", mesh.promotion("eu", "us").build());
        mesh.step("us");
        mesh.step("eu");
        mesh.away.add("us");
        mesh.regions.get("eu").nowMs += 3_600_000;
        mesh.settle();

        assertThat(mesh.regions.keySet())
                .allMatch(region -> mesh.mutate(region, Make.register("a")).isRejected());
        mesh.away.clear();
        mesh.settle();
        mesh.accept("us", Make.register("a"));
    }

    @Test
    void planned_besideAnother_isRefused() {
        mesh.accept("eu", mesh.promotion("eu", "us").build());

        assertThat(mesh.mutate("eu", mesh.promotion("eu", "ap").build()).error().getMessage())
                .endsWith("another failover to us by root is running");
    }

    @Test
    void planned_toAFollowerThatIsBehind_failsTheSameCheckAsItsDryRun() {
        PromoteRegionRequest.Builder behind = mesh.promotion("eu", "us");
        behind.getObservedBuilderList()
                .forEach(status -> status.setLagRecords(900).setLag(Times.duration(5_100)));
        String found = "us is 5.1 s (900 records) behind the primary, but the limit is 5.0 s";

        var preview = (ReplicationMutationResponse)
                mesh.accept("eu", Registry.with(behind.build(), options -> options.setDryRun(true)))
                        .response();

        assertThat(preview.getChecksList())
                .filteredOn(check -> !check.getPassed())
                .extracting(PreflightCheck::getFound)
                .containsExactly(found);
        assertThat(mesh.mutate("eu", behind.build()).error().getMessage()).endsWith(found);
    }

    @Test
    void forced_whileThePrimaryTakesWrites_needsAFence() {
        assertThat(mesh.force("us").error().getMessage()).endsWith("eu is reachable and still accepts writes");

        mesh.accept("eu", FenceWritesRequest.getDefaultInstance());
        mesh.settle();
        assertThat(mesh.force("us").error()).isNull();
        mesh.accept("us", Make.register("a"));
    }

    @Test
    void forced_whileThePrimaryRefusesTheLink_isRefused() {
        mesh.away.add("eu");
        PromoteRegionRequest.Builder forced = mesh.promotion("us", "us").setForce(true);
        forced.getObservedBuilderList().forEach(status -> status.setRefuses(true));

        assertThat(mesh.mutate("us", forced.build()).error().getMessage()).contains("eu is still running");
    }

    @Test
    void forced_firstFetchesWhatAnotherFollowerHas() {
        mesh.accept("eu", Make.register("a"));
        mesh.step("ap");
        mesh.away.add("eu");

        assertThat(mesh.force("us").error().getMessage()).endsWith("ap has changes that us lacks");
        mesh.settle();
        assertThat(mesh.force("us").error()).isNull();
        mesh.accept("us", Make.cordon("a"));
    }

    @Test
    void forced_invalidatesTheFormerPrimary_whichListsItsLossUntilItRejoins() {
        mesh.away.add("eu");
        Message lost = Registry.with(Make.register("a"), options -> options.setRequestId("lost"));
        mesh.accept("eu", lost);
        mesh.force("us");
        mesh.away.clear();
        mesh.settle();

        assertThat(Stream.of("eu", "us", "ap").map(region -> mesh.state(region).getRole()))
                .containsExactly(
                        RegionRole.REGION_ROLE_INVALIDATED,
                        RegionRole.REGION_ROLE_PRIMARY,
                        RegionRole.REGION_ROLE_FOLLOWER);
        assertThat(mesh.lost("eu")).extracting(AuditEntry::getRequestId).containsExactly("lost");
        assertThat(mesh.mutate("eu", lost).error().getPrimary().getRegion()).isEqualTo("us");
        assertThat(mesh.mutate("eu", RejoinRegionRequest.getDefaultInstance())
                        .error()
                        .getMessage())
                .contains("has 1 changes");
        mesh.rejoin("eu");
        mesh.settle();
        assertThat(mesh.records("eu")).isEqualTo(mesh.records("us"));
    }

    @Test
    void forced_goesOnAboveTheNumbersThatWereLost() {
        List.of(Make.register("a"), Make.register("b"), Make.shard("ns", "s", ""))
                .forEach(request -> mesh.accept("eu", request));
        mesh.settle();
        mesh.away.add("eu");
        Shard lost = mesh.accept("eu", Make.assign("ns", "s", "a")).record("shard");
        mesh.accept("eu", Make.campaign("other", "a", false));
        long lostToken = token("eu", "a");
        mesh.force("us");

        Shard now = mesh.accept("us", Make.assign("ns", "s", "b")).record("shard");

        assertThat(now.getOwnerEpoch()).isGreaterThan(lost.getOwnerEpoch());
        assertThat(now.getMeta().getModRevision()).isGreaterThan(lost.getMeta().getModRevision());
        assertThat(token("us", "b")).isGreaterThan(lostToken);
    }

    @Test
    void policyForPromotingClusters_holdsForEveryWayToTakeWrites() {
        mesh.accept(
                "eu",
                GrantAccessRequest.newBuilder()
                        .setBinding(Binding.newBuilder().setPrincipal("bob").setRole("mesh.admin"))
                        .build());
        mesh.accept(
                "eu",
                PutActionPolicyRequest.newBuilder()
                        .setActionPolicy(ActionPolicy.newBuilder()
                                .setId("two")
                                .addVerbs("PromoteCluster")
                                .addClusters("us")
                                .setRequiredApprovals(1))
                        .build());
        mesh.settle();
        assertThat(mesh.mutate("eu", mesh.promotion("eu", "us").build()).code()).isEqualTo(ErrorCode.FORBIDDEN);
        mesh.away.add("eu");
        assertThat(mesh.force("us").code()).isEqualTo(ErrorCode.FORBIDDEN);
        assertThat(mesh.mutate("us", LeaveReplicationRequest.getDefaultInstance())
                        .code())
                .isEqualTo(ErrorCode.FORBIDDEN);

        PromoteRegionRequest forced = mesh.promotion("us", "us").setForce(true).build();
        String approval = mesh.accept("us", Registry.with(forced, options -> options.setRequestApproval(true)))
                .result()
                .getApprovalId();
        mesh.regions
                .get("us")
                .mutate(
                        new Caller("bob", Registry.ROOT.credential()),
                        ApproveMutationRequest.newBuilder().setId(approval).build());
        mesh.accept("us", Registry.with(forced, options -> options.setApprovalId(approval)));
        mesh.settle();

        assertThat(Topology.of(mesh.store("ap")).primary()).isEqualTo("us");
    }

    private long token(String region, String candidate) {
        return ((CampaignResponse) mesh.accept(region, Make.campaign("scope", candidate, false))
                        .response())
                .getFencingToken();
    }

    private FailoverStep step(String region) {
        return mesh.state(region).getReplication().getFailover().getStep();
    }
}
