package io.meshkit.domain.access;

import static io.meshkit.domain.peers.PeerKind.PEER;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.Commands;
import io.meshkit.domain.Make;
import io.meshkit.domain.Registry;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.LeaseRows;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.usage.RecordAccounts;
import io.meshkit.domain.usage.StorageLimits;
import io.meshkit.domain.usage.UsageReport;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.Binding;
import io.meshkit.v1.CampaignRequest;
import io.meshkit.v1.ChargeRecordsRequest;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.GetCapacityResponse;
import io.meshkit.v1.LeaseStep;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.PrincipalUsage;
import io.meshkit.v1.RegisterPeerRequest;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StorageChargesTest {
    private static final Caller SHOP = Teams.caller("shop");
    private static final Caller PAY = Teams.caller("pay");
    private static final long MIB = 1 << 20;

    private final Registry registry = Teams.registry(false).atLevel(FeatureLevel.STORAGE_CHARGES - 1);

    @BeforeEach
    void grant() {
        Teams.grant(registry, SHOP, Binding.newBuilder().setRole("mesh.operate"));
        Teams.grant(registry, PAY, Binding.newBuilder().setRole("mesh.operate"));
    }

    @AfterEach
    void close() {
        registry.close();
    }

    private void limit(long recordBytes, long journalBytes) {
        registry.atNewestLevel();
        asSystem(new StorageLimits(recordBytes, journalBytes).toRequest());
    }

    private void asSystem(Message request) {
        assertThat(registry.apply(Commands.wrapAsSystem(request, "system:test")).error())
                .isNull();
    }

    /** Each annotation takes about 4 KB. */
    private static RegisterPeerRequest peer(String id, int annotations) {
        RegisterPeerRequest.Builder request =
                Make.leased(id, 10_000).toBuilder().setReplace(true);
        for (int i = 0; i < annotations; i++) {
            request.getPeerBuilder().getMetaBuilder().putAnnotations("a" + i, "x".repeat(4_000));
        }
        return request.build();
    }

    private Message update(String id) {
        return Make.updatePeer(
                Peer.newBuilder()
                        .setId(id)
                        .setZone("z" + registry.journal.size())
                        .build(),
                "zone");
    }

    private void ok(Caller caller, Message request) {
        Teams.must(registry, caller, request);
    }

    private ErrorDetail repeatUntilRefused(IntFunction<Message> requests) {
        return IntStream.range(0, 200)
                .mapToObj(i -> registry.mutate(SHOP, requests.apply(i)).error())
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow();
    }

    private Map<String, Long> recordBytes() {
        GetCapacityResponse.Builder capacity = GetCapacityResponse.newBuilder();
        UsageReport.addTo(capacity, registry.store, registry.nowMs);
        return capacity.getRecordBytes().getPrincipalsList().stream()
                .collect(Collectors.toMap(PrincipalUsage::getPrincipal, PrincipalUsage::getBytes));
    }

    private PeerStatus settle(String id, LeaseStep.Kind kind) {
        long lease = PEER.get(registry.store, PEER.ref(id)).getLease().getId();
        asSystem(Make.settle(
                1, Make.step(kind, lease, LeaseRows.get(registry.store, lease).getGeneration())));
        return PEER.get(registry.store, PEER.ref(id)).getStatus();
    }

    @Test
    void recordLimit_refusesOnlyThatPrincipal_andNamesTheUsage() {
        limit(MIB, 100 * MIB);

        ErrorDetail error = repeatUntilRefused(i -> peer("s" + i, 50));

        assertThat(error.getCode()).isEqualTo("LIMIT_EXCEEDED");
        assertThat(error.getMessage())
                .isEqualTo("the records of shop would take 1.2 MiB, which exceeds its limit of 1 MiB");
        assertThat(registry.mutate(SHOP, Registry.with(peer("dry", 50), options -> options.setDryRun(true)))
                        .code())
                .isEqualTo(ErrorCode.LIMIT_EXCEEDED);
        ok(PAY, peer("p", 50));
        IntStream.range(0, 6).forEach(i -> ok(Registry.ROOT, peer("r" + i, 50)));
        ok(SHOP, Make.deregister("s0"));
        ok(SHOP, peer("again", 50));
    }

    @Test
    void recordsFromBeforeTheUpgrade_areCharged_andCanBeShrunkAndDeleted() {
        IntStream.range(0, 20).forEach(i -> ok(SHOP, peer("s" + i, 50)));
        limit(MIB, 100 * MIB);
        assertThat(RecordAccounts.isRecounting(registry.store)).isTrue();
        ok(SHOP, peer("s8", 49));
        ok(SHOP, Make.deregister("s19"));
        IntStream.range(0, 5).forEach(i -> asSystem(ChargeRecordsRequest.getDefaultInstance()));

        assertThat(RecordAccounts.isRecounting(registry.store)).isFalse();
        assertThat(recordBytes().get("shop")).isBetween(3_790_000L, 3_830_000L);
        assertThat(registry.mutate(SHOP, peer("s0", 51)).code()).isEqualTo(ErrorCode.LIMIT_EXCEEDED);
        ok(SHOP, peer("s0", 49));
        IntStream.range(0, 19).forEach(i -> ok(SHOP, Make.deregister("s" + i)));
        assertThat(recordBytes()).doesNotContainKey("shop");
    }

    @Test
    void record_staysWithItsOwner_untilAnotherPrincipalEnlargesIt() {
        limit(MIB, 100 * MIB);
        ok(SHOP, peer("s", 10));

        settle("s", LeaseStep.Kind.EXPIRE);
        ok(PAY, peer("s", 9));
        ok(PAY, Make.request("LabelPeer id: 's' set {key: 'k' value: '" + "v".repeat(256) + "'}"));
        assertThat(recordBytes()).containsKey("shop").doesNotContainKeys("pay", "system:test");

        ok(PAY, peer("s", 10));
        assertThat(recordBytes()).containsKey("pay").doesNotContainKey("shop");
    }

    @Test
    void configDocument_paysForItsKeptVersions() {
        limit(MIB, 100 * MIB);
        ok(SHOP, Make.patch("c", "{\"a\": \"" + "x".repeat(100_000) + "\"}"));

        assertThat(repeatUntilRefused(i -> Make.patch("c", "{\"b\": " + i + "}"))
                        .getCode())
                .isEqualTo("LIMIT_EXCEEDED");
        ok(SHOP, Make.patch("c", "{\"a\": \"" + "x".repeat(99_000) + "\"}"));
        ok(SHOP, Make.patch("c", "{\"a\": null}"));
        assertThat(recordBytes().get("shop")).isGreaterThan(1_000_000);
    }

    @Test
    void journalLimit_refusesUpdatesUntilTheRetryDelay_butLeavesRoomToRegister() {
        limit(MIB, MIB);
        ok(SHOP, peer("s", 5));
        repeatUntilRefused(i -> update("s"));
        ok(SHOP, peer("new", 20));
        Message request = Registry.with(update("s"), options -> options.setRequestId("retried"));

        ErrorDetail error = registry.mutate(SHOP, request).error();

        assertThat(error.getCode()).isEqualTo("OVERLOADED");
        assertThat(error.getMessage()).contains("shop has reached its write limit of 1 MiB per hour");
        ok(PAY, peer("p", 50));
        registry.nowMs += Times.ms(error.getRetryDelay()) - 5_000;
        assertThat(registry.mutate(SHOP, request).code()).isEqualTo(ErrorCode.OVERLOADED);
        registry.nowMs += 5_000;
        ok(SHOP, request);
    }

    @Test
    void releases_areNeverRefused() {
        limit(MIB, MIB);
        List.of(peer("a", 50), peer("b", 50), Make.campaign("lock", "a", false), Make.patch("c", "{}"))
                .forEach(request -> ok(SHOP, request));
        settle("a", LeaseStep.Kind.EXPIRE);
        limit(1, 1);

        assertThat(settle("a", LeaseStep.Kind.RENEW)).isEqualTo(PeerStatus.PEER_STATUS_ALIVE);
        List.of(
                        Make.leave("a", 0),
                        Make.deregister("a"),
                        peer("b", 1),
                        Make.request("Resign scope: 'lock' candidate_id: 'a'"),
                        Make.deleteConfig("c"))
                .forEach(request -> ok(SHOP, request));
        assertThat(registry.mutate(SHOP, update("b")).isRejected()).isTrue();
    }

    @Test
    void peerThatIsAlwaysLate_losesItsGracePeriod_beforeItFillsTheJournal() {
        limit(MIB, MIB);
        ok(SHOP, peer("s", 10));
        ok(PAY, peer("p", 10));

        while (settle("s", LeaseStep.Kind.EXPIRE) == PeerStatus.PEER_STATUS_SUSPECT) {
            settle("s", LeaseStep.Kind.RENEW);
            assertThat(StateMeta.journalBytes(registry.store)).isLessThan(2 * MIB);
        }

        assertThat(registry.mutate(SHOP, peer("s", 10)).code()).isEqualTo(ErrorCode.OVERLOADED);
        assertThat(settle("p", LeaseStep.Kind.EXPIRE)).isEqualTo(PeerStatus.PEER_STATUS_SUSPECT);
    }

    @Test
    void cordon_isAcceptedOverTheRecordLimit_whateverThePeersSize() {
        IntStream.range(0, 256)
                .forEach(i -> ok(
                        SHOP,
                        Make.register(Peer.newBuilder()
                                .setId("p" + i)
                                .setZone("z".repeat(i))
                                .build())));
        limit(1, MIB);

        IntStream.range(0, 256)
                .forEach(i -> ok(SHOP, Registry.with(Make.cordon("p" + i), options -> options.setChangeTicket("T-1"))));
    }

    @Test
    void campaign_paysForTheResignationsOfTheWholeQueue() {
        limit(100 * MIB, MIB);
        IntStream.range(0, 58).forEach(i -> ok(SHOP, Make.campaign("lock", "c" + i, true)));
        CampaignRequest.Builder large = Make.campaign("lock", "large", true).toBuilder();
        IntStream.range(0, 64).forEach(i -> large.putLabels(i + "k".repeat(250), "v".repeat(256)));

        assertThat(registry.mutate(SHOP, large.build()).code()).isEqualTo(ErrorCode.OVERLOADED);
    }

    @Test
    void lock_cannotGrowBeyondItsLimit_butOneThatIsLargerKeepsWorking() {
        Map<String, String> labels = new TreeMap<>();
        IntStream.range(0, 64).forEach(i -> labels.put(i + "k".repeat(250), "v".repeat(256)));
        IntStream.range(0, 8)
                .forEach(i -> ok(
                        SHOP,
                        Make.campaign("old", "c" + i, true).toBuilder()
                                .putAllLabels(labels)
                                .build()));
        registry.atLevel(FeatureLevel.STORAGE_CHARGES);

        assertThat(repeatUntilRefused(i -> Make.campaign("new", "c" + i, true).toBuilder()
                                .putAllLabels(labels)
                                .build())
                        .getMessage())
                .contains("the limit is 128 KiB");
        ok(
                SHOP,
                Make.campaign("old", "c0", true).toBuilder()
                        .putAllLabels(labels)
                        .build());
        ok(PAY, Make.campaign("old", "plain", true));
    }
}
