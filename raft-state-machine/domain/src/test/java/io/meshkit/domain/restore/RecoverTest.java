package io.meshkit.domain.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.util.Timestamps;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.Backup;
import io.meshkit.domain.Make;
import io.meshkit.domain.Mesh;
import io.meshkit.domain.Mutations;
import io.meshkit.domain.Registry;
import io.meshkit.domain.access.TokenKind;
import io.meshkit.domain.kernel.Journal;
import io.meshkit.domain.kernel.LeaseRows;
import io.meshkit.domain.members.MemberKind;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.validation.Times;
import io.meshkit.testing.SampledTries;
import io.meshkit.v1.AccessToken;
import io.meshkit.v1.ActionPolicy;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.Binding;
import io.meshkit.v1.CampaignResponse;
import io.meshkit.v1.NoteMemberRequest;
import io.meshkit.v1.PutActionPolicyRequest;
import io.meshkit.v1.QuorumMemberRecord;
import io.meshkit.v1.RegisterWorkerRequest;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.RejectMutationRequest;
import io.meshkit.v1.ReplicationScope;
import io.meshkit.v1.SeedAccessRequest;
import io.meshkit.v1.Worker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;

/** A recovered state has everything of the lost quorum but its leaders, workers and members. */
class RecoverTest {
    private final Registry lost = Mesh.quorum("lost");

    private static Registry.Answer ask(Registry registry, Message request) {
        return registry.mutate(Registry.ROOT, request);
    }

    private static List<RegistryRecord> lasting(Backup backup) {
        return backup.records().stream()
                .filter(record -> !record.hasLeadership() && !record.hasWorker())
                .map(record -> !record.hasShard()
                        ? record
                        : RegistryRecord.newBuilder()
                                .setShard(record.getShard().toBuilder()
                                        .clearOwnerEpoch()
                                        .clearChecksum()
                                        .clearMeta())
                                .build())
                .toList();
    }

    @Provide
    Arbitrary<List<Message>> mutations() {
        return Mutations.lists(60);
    }

    @SampledTries
    @Property(tries = 40, seed = "42", edgeCases = EdgeCasesMode.NONE)
    void backupAndSurvivor_giveTheSameState(@ForAll("mutations") List<Message> mutations) {
        Registry survivor = Mesh.quorum("lost");
        mutations.forEach(mutation -> ask(survivor, mutation));
        Backup backup = Backup.of(survivor, "q-lost");
        survivor.nowMs += 1_000;
        Registry loaded = backup.load(survivor.nowMs);

        for (Registry registry : List.of(survivor, loaded)) {
            assertThat(Backup.recover(registry, backup.recovery()).error()).isNull();

            Backup recovered = Backup.of(registry, "q-lost");
            assertThat(lasting(recovered)).hasSameSizeAs(recovered.records()).isEqualTo(lasting(backup));
            assertThat(recovered.entries().subList(0, backup.entries().size())).isEqualTo(backup.entries());
            AuditEntry last = recovered.entries().get(backup.entries().size());
            assertThat(last.getVerb()).isEqualTo("Recover");
            assertThat(Journal.hasValidHash(backup.entries().getLast().getHash().toByteArray(), last))
                    .isTrue();
        }
        assertThat(leaseNames(loaded)).isEqualTo(leaseNames(survivor)).allMatch(name -> name.startsWith("peer "));
    }

    private static List<String> leaseNames(Registry registry) {
        List<String> names = new ArrayList<>();
        LeaseRows.forEach(
                registry.store, lease -> names.add(lease.getKind() + " " + lease.getName() + " " + lease.getSuspect()));
        return names;
    }

    @Test
    void loadedState_checksAccess_andKnowsItsTokens() {
        ByteString hash = ByteString.copyFrom(new byte[32]);
        lost.apply(Mesh.system(SeedAccessRequest.newBuilder()
                .setRestore(true)
                .addBindings(Binding.newBuilder().setPrincipal("app").setRole("mesh.read"))
                .addTokens(SeedAccessRequest.SeedToken.newBuilder()
                        .setToken(AccessToken.newBuilder().setId("t-1").setPrincipal("app"))
                        .setSecretSha256(hash))
                .build()));
        Backup backup = Backup.of(lost, "q-lost");

        Registry recovered = backup.load(lost.nowMs);
        Backup.recover(recovered, backup.recovery());

        assertThat(TokenKind.secretHash(recovered.store, "t-1")).isEqualTo(hash);
        Caller stranger = new Caller("stranger", Registry.ROOT.credential());
        assertThat(recovered.mutate(stranger, Make.register("p")).code()).isEqualTo(ErrorCode.FORBIDDEN);
        assertThat(ask(recovered, Make.register("p")).error()).isNull();
    }

    @Test
    void leaders_waitForThoseOfTheLostQuorum_whileEverythingElseWorks() {
        Backup.recover(lost, Backup.of(lost, "q-lost").recovery());

        assertThat(ask(lost, Make.leased("p", 5_000)).error()).isNull();
        assertThat(ask(lost, Make.campaign("scope", "c", false)).code()).isEqualTo(ErrorCode.NO_QUORUM);
        RegisterWorkerRequest worker = RegisterWorkerRequest.newBuilder()
                .setWorker(Worker.newBuilder().setNamespace("orders").setNodeId("p"))
                .setLeaseTtl(Times.duration(5_000))
                .build();
        assertThat(ask(lost, worker).code()).isEqualTo(ErrorCode.NO_QUORUM);
        lost.nowMs += 10_000;
        assertThat(ask(lost, Make.campaign("scope", "c", false)).error()).isNull();
        assertThat(ask(lost, worker).error()).isNull();
    }

    @Test
    void everyShard_keepsItsOwner_underAnEpochAboveTheFloor() {
        ask(lost, Make.register("a"));
        IntStream.range(0, 1_500).forEach(i -> ask(lost, Make.shard("orders", "s" + i, "a")));

        Backup.recover(lost, Backup.of(lost, "q-lost").recovery());

        assertThat(Backup.of(lost, "q-lost").records())
                .filteredOn(RegistryRecord::hasShard)
                .extracting(RegistryRecord::getShard)
                .hasSize(1_500)
                .allMatch(shard -> shard.getOwnerNodeId().equals("a") && shard.getOwnerEpoch() > lost.nowMs * 1_000);
    }

    /** Answering an approval without its mutation would halt every node. */
    @Test
    void approvals_areNotLoadedFromABackup() {
        ask(lost, Make.register("p"));
        ask(
                lost,
                PutActionPolicyRequest.newBuilder()
                        .setActionPolicy(ActionPolicy.newBuilder()
                                .setId("two")
                                .addVerbs("CordonPeer")
                                .setRequiredApprovals(1))
                        .build());
        String id = ask(lost, Registry.with(Make.cordon("p"), options -> options.setRequestApproval(true)))
                .result()
                .getApprovalId();
        Backup backup = Backup.of(lost, "q-lost");
        assertThat(backup.records()).anyMatch(RegistryRecord::hasApproval);

        Registry recovered = backup.load(lost.nowMs);
        Backup.recover(recovered, backup.recovery());

        assertThat(ask(
                                recovered,
                                RejectMutationRequest.newBuilder()
                                        .setId(id)
                                        .setOptions(Make.TICKET)
                                        .build())
                        .code())
                .isEqualTo(ErrorCode.NOT_FOUND);
    }

    @Test
    void nameOfARemovedMember_canBeUsedAgain() {
        for (String node : List.of("node-1", "node-9")) {
            lost.apply(Mesh.system(NoteMemberRequest.newBuilder()
                    .setMember(QuorumMemberRecord.newBuilder().setNode(node).setState(QuorumMemberRecord.State.REMOVED))
                    .build()));
        }

        Backup.recover(
                lost,
                Backup.of(lost, "q-lost")
                        .recovery()
                        .addMembers("node-1")
                        .setCertificatesFrom(Timestamps.fromMillis(7_000)));

        assertThat(MemberKind.MEMBER.all(lost.store))
                .extracting(QuorumMemberRecord::getNode)
                .containsExactly("node-9");
        assertThat(FormerMembers.certificatesFromMs(lost.store)).isEqualTo(7_000);
    }

    @Test
    void twoRecoveriesFromASurvivorWhoseLogTimeIsAhead_repeatNoToken() {
        long highestToken = 0;
        for (int second = 1; second <= 2; second++) {
            Registry survivor = Mesh.quorum("lost");
            long wallTimeMs = survivor.nowMs + second * 1_000L;
            survivor.nowMs += Duration.ofDays(40).toMillis();
            ask(survivor, Make.register("p"));
            Backup.recover(
                    survivor,
                    Backup.of(survivor, "q-lost")
                            .recovery()
                            .setWallTime(Times.timestamp(wallTimeMs))
                            .setSkipLeaseWait(true));

            long token = ((CampaignResponse)
                            ask(survivor, Make.campaign("job", "c", false)).response())
                    .getFencingToken();
            assertThat(token).isGreaterThan(highestToken);
            highestToken = token;
        }
    }

    @Test
    void rejoin_isRefusedIfTheSourceKnowsNoOtherRegion() {
        assertThat(Backup.recover(lost, Backup.of(lost, "q-lost").recovery().setRejoinQuorumId("q-lost"))
                        .error()
                        .getMessage())
                .contains("no primary to follow");
    }

    /** Another region may have become the primary meanwhile. */
    @Test
    void region_becomesIndependentOnlyOnRequest() {
        Mesh mesh = new Mesh(ReplicationScope.getDefaultInstance(), "eu", "us");
        Registry eu = mesh.regions.get("eu");
        Backup backup = Backup.of(eu, "q-eu");

        for (Registry registry : List.of(eu, mesh.regions.get("us"), backup.load(eu.nowMs))) {
            assertThat(Backup.recover(registry, backup.recovery()).error().getHint())
                    .contains("--rejoin", "--leave-replication");
            assertThat(Backup.recover(registry, backup.recovery().setLeaveReplication(true))
                            .error())
                    .isNull();

            assertThat(Backup.of(registry, "q").records())
                    .noneMatch(record -> record.hasReplication()
                            || record.getBinding().getId().startsWith("region."));
            assertThat(ask(registry, Make.register("p")).error()).isNull();
        }
    }
}
