package io.omnirelay.cli.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import com.google.protobuf.util.Durations;
import io.meshkit.api.ErrorCode;
import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.testing.Await;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.CampaignRequest;
import io.meshkit.v1.CampaignResponse;
import io.meshkit.v1.Leadership;
import io.meshkit.v1.LeadershipServiceGrpc;
import io.meshkit.v1.LeaseState;
import io.meshkit.v1.LeaseStatus;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.ListBindingsRequest;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.ListShardsRequest;
import io.meshkit.v1.ListTokensRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.ResignRequest;
import io.meshkit.v1.Shard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What a release has stored is opened by today's build, whole, and goes on from there. */
@Timeout(600)
class ReleasedDataIT {
    /** Of every release: {@code record} makes them in each. */
    private static final String NAMESPACE = "lakehouse.events";

    private static final String DELETED_SHARD = "events-0000";
    private static final String SCOPE = "ingest-eu";

    private static final MutationOptions TEST =
            MutationOptions.newBuilder().setReason("test").build();

    static List<Release> releases() {
        return Release.toOpen();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void storedThen_opensWhole_andGoesOn(Release release, @TempDir Path scratch) throws Exception {
        try (ReleasedQuorum quorum = ReleasedQuorum.unpack(release, Release.QUORUM, scratch)) {
            quorum.up();
            Json.parse(quorum.ok("mesh", "export", "--json")).assertSaysAll(release.export());
            quorum.ok("mesh", "audit", "verify");

            try (MeshKitClient client = MeshKitClient.open(quorum.context())) {
                // The leader may remove an unused record between the two lists.
                Await.every(100).untilAsserted(() -> assertRecordsAreAsReported(client, history(client)));
                List<AuditEntry> history = history(client);
                assertOnlyUpkeepSince(
                        quorum,
                        history,
                        (long) release.ofNode("revision").getNumberValue(),
                        release.ofNode("chainHash").getStringValue());
                assertHandedOutIsGood(quorum, client);
                if (release.featureLevels().newest() >= FeatureLevel.CONFIG_RELEASES) {
                    assertPurgeReleaseAndBlockHold(quorum, client, history);
                }
                assertGrantsGoOn(client, history);
                assertRulesHold(quorum, client);
                assertTokenOfThen(release, quorum, client);
            }

            // The command makes the first backup itself, and a node makes the later ones.
            String backups = scratch.resolve("backups") + "/";
            quorum.ok("mesh", "backup", "save", backups);
            quorum.ok("quorum", "upgrade", "finalize", "--yes");
            assertThat(quorum.ok("mesh", "backup", "save", backups)).contains("-more.backup");
            assertThat(quorum.ok("mesh", "backup", "save", backups, "--full-every", "1ms"))
                    .contains("-full.backup");
            assertThat(quorum.ok("mesh", "backup", "verify", backups).lines())
                    .hasSize(3)
                    .allMatch(line -> line.endsWith("match the content hash"));
            assertThat(quorum.ok("quorum", "status")).contains("\nfeature level " + FeatureLevel.NEWEST + "\n");

            List<String> before = List.of(
                    quorum.ok("quorum", "hash").lines().toList().getLast().split(" +"));
            quorum.down();
            quorum.renewCertificates();
            quorum.up();
            try (MeshKitClient client = MeshKitClient.open(quorum.context())) {
                assertOnlyUpkeepSince(quorum, history(client), Long.parseLong(before.get(1)), before.get(3));
            }
            quorum.ok("mesh", "audit", "verify");
            assertRefused(quorum.context(quorum.adminToken()));
        }
    }

    /** The history continues from the hash, and only with what the leader does by itself to an old directory. */
    private static void assertOnlyUpkeepSince(
            ReleasedQuorum quorum, List<AuditEntry> history, long revision, String chainHash) {
        quorum.ok("mesh", "audit", "verify", "--after", revision + "=" + chainHash);
        assertThat(history)
                .filteredOn(entry -> entry.getRevision() > revision)
                .extracting(AuditEntry::getVerb)
                .isSubsetOf("RaiseFeatureLevel", "RemoveUnusedRecords");
    }

    private static List<AuditEntry> history(MeshKitClient client) {
        return client.audit()
                .list(ListAuditRequest.newBuilder()
                        .setPage(PageRequest.newBuilder().setSize(500))
                        .build())
                .toList();
    }

    private static void assertRecordsAreAsReported(MeshKitClient client, List<AuditEntry> history) {
        Map<String, Set<Message>> listed = RegistryRecords.listed(client);
        Map<String, Set<Message>> reported = RegistryRecords.reported(history);
        assertThat(listed.keySet()).as("kinds with a list").isEqualTo(reported.keySet());
        reported.forEach((kind, records) -> {
            assertThat(without(records, listed.get(kind)))
                    .as("%s missing or changed", kind)
                    .isEmpty();
            assertThat(without(listed.get(kind), records))
                    .as("%s that is new", kind)
                    .isEmpty();
        });
    }

    private static Set<Message> without(Set<Message> records, Set<Message> others) {
        Set<Message> rest = new HashSet<>(records);
        rest.removeAll(others);
        return rest;
    }

    /** Positions that clients had are still good, and a token that was revoked is still refused. */
    private static void assertHandedOutIsGood(ReleasedQuorum quorum, MeshKitClient client) throws IOException {
        quorum.handedOut("revoked-token").ifPresent(token -> assertRefused(quorum.context(token)));
        if (quorum.handedOut("cursor").isPresent()) {
            String cursor = Files.readString(quorum.handedOut("cursor").get()).strip();
            List<Peer> all =
                    client.peers().list(ListPeersRequest.getDefaultInstance()).toList();
            PageRequest page =
                    PageRequest.newBuilder().setSize(2).setCursor(cursor).build();
            assertThat(client.peers()
                            .list(ListPeersRequest.newBuilder().setPage(page).build()))
                    .as("the pages after the first")
                    .isEqualTo(all.subList(2, all.size()));
        }
        if (quorum.handedOut("resume-token").isPresent()) {
            String token =
                    Files.readString(quorum.handedOut("resume-token").get()).strip();
            assertThat(quorum.ok("mesh", "events", "--resume", token, "--until-synced", "--json"))
                    .as("changes since")
                    .contains("\"change\"", SCOPE);
        }
    }

    private static void assertPurgeReleaseAndBlockHold(
            ReleasedQuorum quorum, MeshKitClient client, List<AuditEntry> history) {
        assertThat(history.toString()).contains("from-the-vault").doesNotContain("pasted-by-mistake");
        assertThat(quorum.ok("mesh", "config", "history", "leaked")).contains("purged");

        assertThat(client.config().get("shop").getText().getContent()).isEqualTo("timeout: 1\n");
        quorum.ok("mesh", "config", "promote", "shop", "--yes");
        assertThat(client.config().get("shop").getText().getContent()).isEqualTo("timeout: 3\n");
        // The upgrade is not finalized yet, so the node has to send the content.
        quorum.ok("mesh", "config", "rollback", "shop");
        assertThat(client.config().get("shop").getText().getContent()).isEqualTo("timeout: 1\n");

        assertThat(client.access().bindings(ListBindingsRequest.getDefaultInstance()))
                .anyMatch(binding -> binding.getPrincipal().equals("jwt:departed") && binding.getBlocked());
    }

    /** Leases and leaderships of then are kept; what is granted from now on was never granted before. */
    private static void assertGrantsGoOn(MeshKitClient client, List<AuditEntry> history) {
        long newest = history.stream()
                .flatMap(entry -> entry.getChangesList().stream())
                .flatMapToLong(change -> LongStream.concat(
                        LongStream.of(change.getAfter().getPeer().getLease().getId()),
                        grants(change.getAfter().getLeadership())))
                .max()
                .orElseThrow();
        List<Long> leases = LongStream.concat(
                        client.peers()
                                .list(ListPeersRequest.getDefaultInstance())
                                .filter(peer -> peer.getStatus() == PeerStatus.PEER_STATUS_ALIVE)
                                .mapToLong(peer -> peer.getLease().getId()),
                        RegistryRecords.leaderships(client).mapToLong(Leadership::getLeaseId))
                .filter(lease -> lease > 0)
                .boxed()
                .toList();
        assertThat(leases).hasSizeGreaterThan(1);
        assertThat(client.leases().keepAlive(leases))
                .extracting(LeaseStatus::getState)
                .containsOnly(LeaseState.LEASE_STATE_ALIVE);

        Leadership then = client.leadership(SCOPE).get();
        MutationOptions guarded = TEST.toBuilder()
                .setFencingScope(SCOPE)
                .setFencingToken(then.getFencingToken())
                .build();
        patch(client, guarded);
        CampaignResponse queued = client.call(
                LeadershipServiceGrpc.getCampaignMethod(),
                CampaignRequest.newBuilder()
                        .setOptions(TEST)
                        .setScope(SCOPE)
                        .setCandidateId("next")
                        .setQueue(true)
                        .setTtl(Durations.fromHours(1))
                        .build());
        client.call(
                LeadershipServiceGrpc.getResignMethod(),
                ResignRequest.newBuilder()
                        .setOptions(TEST)
                        .setScope(SCOPE)
                        .setCandidateId(then.getLeaderId())
                        .setLeaseId(then.getLeaseId())
                        .build());
        assertThat(List.of(queued.getLeaseId(), client.leadership(SCOPE).get().getFencingToken()))
                .allMatch(grant -> grant > newest);
        assertThatThrownBy(() -> patch(client, guarded))
                .as("the leader of then, fenced off")
                .hasMessageContaining(ErrorCode.STALE_FENCING_TOKEN.name());
    }

    private static LongStream grants(Leadership leadership) {
        return LongStream.concat(
                LongStream.of(leadership.getLeaseId(), leadership.getFencingToken()),
                leadership.getCandidatesList().stream().mapToLong(candidate -> candidate.getLeaseId()));
    }

    private static void patch(MeshKitClient client, MutationOptions options) {
        Struct patch = Struct.newBuilder()
                .putFields("opened", Value.newBuilder().setBoolValue(true).build())
                .build();
        client.config().patch("released", patch, options);
    }

    /** Policy and quota bind whoever writes now; a shard that is made anew has no owner's epoch of before. */
    private static void assertRulesHold(ReleasedQuorum quorum, MeshKitClient client) {
        long shards = client.shards()
                .list(ListShardsRequest.newBuilder().setNamespace(NAMESPACE).build())
                .count();
        Shard shard = client.shards()
                .list(ListShardsRequest.newBuilder().setNamespace(NAMESPACE).build())
                .findFirst()
                .orElseThrow();
        assertThat(quorum.run("mesh", "shards", "delete", NAMESPACE, shard.getShardId(), "--yes")
                        .err())
                .contains(ErrorCode.FORBIDDEN.name(), "requires a reason");

        quorum.ok("mesh", "quotas", "put", NAMESPACE, "--shards-max", Long.toString(shards));
        Shard anew = shard.toBuilder().setShardId(DELETED_SHARD).clearMeta().build();
        assertThatThrownBy(() -> client.shards().upsert(anew, TEST))
                .hasMessageContaining(ErrorCode.LIMIT_EXCEEDED.name());
        quorum.ok("mesh", "quotas", "put", NAMESPACE, "--shards-max", Long.toString(shards + 1));
        assertThat(client.shards().upsert(anew, TEST).getShard().getOwnerEpoch())
                .isGreaterThan(1);
    }

    /** The administrator's is good until it is revoked. */
    private static void assertTokenOfThen(Release release, ReleasedQuorum quorum, MeshKitClient client) {
        // Since 0.2.0 the administrator's token and certificate belong to the same principal.
        String principal =
                release.isFirst() ? "admin" : "spiffe://" + quorum.context().clusterId() + "/operator/admin";
        ClientContext bearer = quorum.context(quorum.adminToken());
        String token;
        try (MeshKitClient admin = MeshKitClient.open(bearer)) {
            assertThat(admin.quorum().whoAmI().getPrincipal()).isEqualTo(principal);
            token = admin.quorum().whoAmI().getCredentialId();
        }
        assertThat(client.access().tokens(ListTokensRequest.getDefaultInstance()))
                .extracting(issued -> issued.getId())
                .contains(token);
        client.access().revokeToken(token, TEST);
        assertRefused(bearer);
    }

    private static void assertRefused(ClientContext bearer) {
        try (MeshKitClient client = MeshKitClient.open(bearer)) {
            assertThatThrownBy(() -> client.quorum().whoAmI()).hasMessageContaining(ErrorCode.UNAUTHENTICATED.name());
        }
    }
}
