package io.meshkit.domain.replication;

import static io.meshkit.domain.peers.PeerKind.PEER;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.Make;
import io.meshkit.domain.Mesh;
import io.meshkit.domain.Registry;
import io.meshkit.domain.TransactHandlerTest;
import io.meshkit.domain.config.ConfigHistory;
import io.meshkit.domain.config.PurgeSteps;
import io.meshkit.domain.config.Version;
import io.meshkit.domain.kernel.LeaseRows;
import io.meshkit.domain.kernel.Topology;
import io.meshkit.domain.policies.ApprovalKind;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.watch.WatchFilter;
import io.meshkit.storage.WriteBatch;
import io.meshkit.v1.AddRegionRequest;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.CampaignResponse;
import io.meshkit.v1.ConfigText;
import io.meshkit.v1.CreateRebalancePlanRequest;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.FenceWritesRequest;
import io.meshkit.v1.HashReplicatedRecordsRequest;
import io.meshkit.v1.HashReplicatedRecordsResponse;
import io.meshkit.v1.LeaseStep;
import io.meshkit.v1.LeaveReplicationRequest;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.ListAuditResponse;
import io.meshkit.v1.ListShardsRequest;
import io.meshkit.v1.ListShardsResponse;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PutConfigRequest;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.Region;
import io.meshkit.v1.ReplicationScope;
import io.meshkit.v1.RestoreBegin;
import io.meshkit.v1.RestoreRequest;
import io.meshkit.v1.Shard;
import io.meshkit.v1.UnfenceWritesRequest;
import io.meshkit.v1.WatchRequest;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ReplicationTest {
    private final Mesh mesh = new Mesh(ReplicationScope.getDefaultInstance(), "eu", "us");

    @Test
    void follower_getsRevisionsWhole_withDeletesActorAndOrigin() {
        mesh.accept("eu", TransactHandlerTest.transact(Make.register("a"), Make.register("b")));
        mesh.accept("eu", Make.deregister("a"));

        mesh.step("us");
        AuditEntry copied = mesh.regions.get("us").journal.getLast();
        mesh.settle();

        assertThat(copied.getChangesList()).extracting(RecordChange::getName).containsExactly("a", "b");
        assertThat(List.of(
                        copied.getActor(), copied.getVerb(), copied.getOrigin().getRegion()))
                .containsExactly("root", "Transact", "eu");
        assertThat(mesh.records("us")).isEqualTo(mesh.records("eu"));
        RecordMeta meta = PEER.get(mesh.store("us"), PEER.ref("b")).getMeta();
        assertThat(meta.getOrigin()).isEqualTo("eu");
        assertThat(meta.getVersionVectorMap()).isEqualTo(Map.of("eu", meta.getModRevision()));
    }

    @Test
    void textDocument_isReplicated_withItsHistory() {
        for (String content : List.of("a", "b")) {
            mesh.accept(
                    "eu",
                    PutConfigRequest.newBuilder()
                            .setName("app")
                            .setText(ConfigText.newBuilder().setContent(content.repeat(512 << 10)))
                            .build());
        }
        mesh.settle();

        assertThat(mesh.records("us")).isEqualTo(mesh.records("eu"));
        assertThat(ConfigHistory.listVersions(mesh.store("us"), "app").stream().map(Version::config))
                .hasSize(2)
                .containsExactlyElementsOf(ConfigHistory.listVersions(mesh.store("eu"), "app").stream()
                        .map(Version::config)
                        .toList());
    }

    @Test
    void revision_outOfOrderOrTwice_isRefused() {
        long first = mesh.accept("eu", Make.register("a")).result().getRevision();
        mesh.accept("eu", Make.register("b"));
        Registry us = mesh.regions.get("us");

        assertThat(us.apply(mesh.change("eu", first + 1)).isRejected()).isTrue();
        assertThat(us.apply(mesh.change("eu", first)).isRejected()).isFalse();
        assertThat(us.apply(mesh.change("eu", first)).isRejected()).isTrue();
    }

    @Test
    void commandsOfTheLeader_fromAClient_areForbidden() {
        long revision = mesh.accept("eu", Make.register("a")).result().getRevision();

        assertThat(mesh.mutate("us", mesh.change("eu", revision).getReplicate()).code())
                .isEqualTo(ErrorCode.FORBIDDEN);
    }

    @Test
    void follower_namesThePrimary_whateverItWouldHaveAnswered() {
        mesh.accept("eu", Make.register("a"));
        mesh.settle();

        for (Message request : List.of(
                Make.register("new"),
                Make.register("a"),
                Make.cordon("missing"),
                Make.campaign("scope", "a", false),
                Registry.with(Make.cordon("a"), options -> options.setDryRun(true)),
                Registry.with(
                        Make.cordon("a"),
                        options -> options.setFencingScope("x").setFencingToken(1)),
                TransactHandlerTest.transact(Make.cordon("a")),
                CreateRebalancePlanRequest.newBuilder().setNamespace("ns").build(),
                FenceWritesRequest.getDefaultInstance())) {
            ErrorDetail refusal = mesh.mutate("us", request).error();
            assertThat(refusal.getPrimary().getRegion())
                    .as("%s: %s", request, refusal)
                    .isEqualTo("eu");
            assertThat(refusal.getHint()).contains("eu.example:9441");
        }
    }

    @Test
    void compactedPosition_isBackfilledInParts_withDeletes() {
        mesh.accept("eu", Make.register("gone"));
        mesh.settle();
        mesh.accept("eu", Make.deregister("gone"));
        IntStream.range(0, 1_200).forEach(i -> mesh.accept("eu", Make.shard("ns", "s" + i, "")));
        mesh.compact("eu");

        mesh.step("us");

        assertThat(mesh.records("us")).hasSizeGreaterThan(1_200).isEqualTo(mesh.records("eu"));
        assertThat(mesh.state("us").getPosition()).isEqualTo(mesh.state("eu").getPosition());
    }

    @Test
    void partialScope_leavesTheRestToEachRegion() {
        Mesh partial = new Mesh(
                ReplicationScope.newBuilder()
                        .addKinds("shard")
                        .addNamespaces("shared")
                        .build(),
                "eu",
                "us");
        partial.accept("eu", Make.shard("shared", "s", ""));
        partial.accept("eu", Make.shard("european", "s", ""));
        partial.accept("us", Make.shard("american", "s", ""));
        long foreign = partial.accept("eu", Make.leased("a", 3_000))
                .<Peer>record("peer")
                .getLease()
                .getId();
        long own = ((CampaignResponse)
                        partial.accept("us", Make.campaign("local", "x", false)).response())
                .getLeaseId();
        partial.compact("eu");
        partial.settle();

        assertThat(partial.regions
                        .get("us")
                        .query(ListShardsRequest.getDefaultInstance(), ListShardsResponse.class)
                        .getShardsList())
                .extracting(Shard::getNamespace)
                .containsExactly("american", "shared");
        assertThat(RegionStates.redirectForLeases(partial.store("us"), List.of(own, foreign))
                        .getPrimary()
                        .getLeaseIdsList())
                .containsExactly(foreign);
        assertThat(partial.mutate(
                                "eu",
                                TransactHandlerTest.transact(
                                        Make.shard("shared", "t", ""), Make.shard("european", "t", "")))
                        .error()
                        .getMessage())
                .contains("both replicated records and");
    }

    @Test
    void lease_endsAtThePrimaryAlone_alsoBehindAFence() {
        long lease = mesh.accept("eu", Make.leased("a", 3_000))
                .<Peer>record("peer")
                .getLease()
                .getId();
        mesh.accept("eu", FenceWritesRequest.getDefaultInstance());
        mesh.settle();
        Message expiry = Make.settle(1, Make.step(LeaseStep.Kind.EXPIRE, lease, 1));

        assertThat(mesh.mutate("eu", Make.cordon("a")).error().getHint()).contains("unfence");
        assertThat(mesh.mutate("us", expiry).isRejected()).isTrue();
        mesh.accept("eu", expiry);
        mesh.settle();
        assertThat(LeaseRows.get(mesh.store("us"), lease).getSuspect()).isTrue();
        mesh.accept("eu", UnfenceWritesRequest.getDefaultInstance());
        mesh.accept("eu", Make.cordon("a"));
    }

    @Test
    void hash_ofAnEarlierPosition_isTheFollowers_andNamesWhatDiffers() {
        mesh.accept("eu", Make.register("a"));
        mesh.settle();
        mesh.accept("eu", Make.cordon("a"));
        var request = HashReplicatedRecordsRequest.newBuilder()
                .setPosition(mesh.state("us").getPosition());
        var expected = hash("eu", request);
        assertThat(hash("us", request)).isEqualTo(expected);

        WriteBatch damage = new WriteBatch();
        damage.delete(Tables.RECORDS, PEER.ref("a").key());
        mesh.regions.get("us").store.write(damage);

        assertThat(hash("us", request).getHash()).isNotEqualTo(expected.getHash());
        assertThat(hash("eu", request.setNamed(true)).getNamedMap()).containsKey("peer a");
        assertThat(hash("us", request).getNamedMap()).isNotEmpty().doesNotContainKey("peer a");
    }

    @Test
    void lag_isTheAgeOfTheOldestMissingChange() {
        long sequence = mesh.state("us").getPosition().getSequence();
        mesh.regions.get("eu").nowMs += 60_000;
        mesh.accept("eu", Make.register("a"));
        mesh.regions.get("eu").nowMs += 1_000;
        mesh.accept("eu", Make.register("b"));

        assertThat(LongStream.range(0, 3)
                        .map(i -> RegionStates.lagMs(mesh.store("eu"), sequence + i, Registry.START_MS + 65_000)))
                .containsExactly(5_000L, 4_000L, 0L);
    }

    @Test
    void loopOfThree_isRefusedAtEachEnd() {
        mesh.regions.put("ap", Mesh.quorum("ap"));
        mesh.accept("ap", Mesh.start("ap").build());

        assertThat(mesh.mutate(
                                "us",
                                AddRegionRequest.newBuilder()
                                        .setRegion(Mesh.region("ap"))
                                        .build())
                        .error()
                        .hasPrimary())
                .isTrue();
        assertThat(mesh.mutate("eu", mesh.add("ap", "eu").setReplace(true).build())
                        .error()
                        .getHint())
                .contains("only one group of regions");
    }

    @Test
    void follow_withRecordsOfItsOwn_needsReplace_andKeepsItsAdministrator() {
        mesh.regions.put("ap", Mesh.quorum("ap"));
        mesh.accept("ap", Make.patch("mine", "{}"));

        assertThat(mesh.mutate("ap", mesh.add("eu", "ap").build()).error().getMessage())
                .endsWith("config mine");
        mesh.accept("ap", mesh.add("eu", "ap").setReplace(true).build());
        mesh.settle();

        assertThat(mesh.records("ap")).isEqualTo(mesh.records("eu"));
        mesh.accept("ap", LeaveReplicationRequest.getDefaultInstance());
        mesh.accept("ap", Make.register("alone"));
    }

    @Test
    void follow_repeated_correctsThePrimarysAddress() {
        mesh.regions.put("ap", Mesh.quorum("ap"));
        mesh.accept("ap", mesh.add("eu", "ap").build());
        Region.Builder moved = Mesh.region("eu").toBuilder();
        moved.getNodesBuilder(0).setHost("right.example");
        mesh.accept("eu", AddRegionRequest.newBuilder().setRegion(moved).build());

        mesh.accept("ap", mesh.add("eu", "ap").build());

        assertThat(Topology.of(mesh.store("ap")).primaryAddress().getNodes(0).getHost())
                .isEqualTo("right.example");
    }

    @Test
    void restore_ofARegion_isRefused() {
        Message restore = RestoreRequest.newBuilder()
                .setRestoreId("r")
                .setBegin(RestoreBegin.newBuilder().setReplace(true))
                .build();

        assertThat(mesh.mutate("eu", restore).error().getHint()).contains("replication leave");
    }

    @Test
    void watchOfReplicatedRecords_takesNoOtherFilter() {
        Check check = new Check();
        WatchFilter.of(
                WatchRequest.newBuilder()
                        .setReplicated(ReplicationScope.getDefaultInstance())
                        .setNamespace("mine")
                        .build(),
                check);

        assertThat(check.error().orElseThrow().getField()).isEqualTo("replicated");
    }

    @Test
    void descriptor_changedByHand_isDrift() {
        assertThat(RegionStates.findClusterMismatches(mesh.store("eu"))).isEmpty();
        mesh.accept("eu", Make.promote("us"));

        assertThat(RegionStates.findClusterMismatches(mesh.store("eu")))
                .containsExactly("cluster us is active, but the primary is eu");
    }

    private HashReplicatedRecordsResponse hash(String region, HashReplicatedRecordsRequest.Builder request) {
        return mesh.regions.get(region).query(request.build(), HashReplicatedRecordsResponse.class);
    }

    @Test
    void purge_removesTheRequestsThatAFormerPrimaryStillHas() {
        Message secret = Make.request("PutConfig name: 'app' text {content: 'secret'}");
        mesh.accept("eu", secret);
        mesh.accept("eu", Make.request("PutConfig name: 'app' text {content: 'clean'}"));
        mesh.accept(
                "eu",
                Make.request("PutActionPolicy action_policy {id: 'two' verbs: 'PutConfig' required_approvals: 1}"));
        mesh.accept("eu", Registry.with(secret, options -> options.setRequestApproval(true)));
        mesh.settle();
        mesh.accept("eu", mesh.promotion("eu", "us").build());
        mesh.settle();
        Registry follower = mesh.regions.get("eu");
        mesh.regions.get("us").nowMs = follower.nowMs + 1_000;

        mesh.accept("us", Make.request("PurgeConfig options {reason: 'leak'} name: 'app' all: true"));
        mesh.settle();
        assertThat(ApprovalKind.APPROVAL.all(follower.store)).hasSize(1);
        for (Message step; (step = PurgeSteps.nextRequest(follower.store, 8)) != null; ) {
            follower.apply(Mesh.system(step));
        }

        assertThat(ApprovalKind.APPROVAL.all(follower.store)).isEmpty();
        assertThat(follower.query(ListAuditRequest.getDefaultInstance(), ListAuditResponse.class)
                        .toString())
                .contains("clean")
                .doesNotContain("secret");
    }
}
