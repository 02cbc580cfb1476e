package io.meshkit.server.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.meshkit.api.ServiceRules;
import io.meshkit.domain.Commands;
import io.meshkit.domain.services.ServiceInstance;
import io.meshkit.domain.services.ServiceResolution;
import io.meshkit.server.api.FakeReplica;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.DeregisterPeerRequest;
import io.meshkit.v1.LabelPeerRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PutServiceRequest;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.Service;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CatalogTest {
    private static final int BYTES_MAX = 256 << 10;

    private final FakeReplica replica = new FakeReplica();
    private final Catalog catalog = new Catalog(BYTES_MAX);

    @BeforeEach
    void raiseLevel() {
        replica.raiseToNewestFeatureLevel();
    }

    @AfterEach
    void close() {
        replica.close();
    }

    private void apply(Command command) {
        CommandOutcome outcome = replica.apply(Commands.withRequestId(command, "r" + replica.index()));
        assertThat(outcome.hasRejection()).as(outcome.toString()).isFalse();
    }

    private void service(String name, String role, String selector) {
        Service.Builder service =
                Service.newBuilder().setName(name).setRole(role).setLabelSelector(selector);
        apply(Commands.wrap(PutServiceRequest.newBuilder().setService(service).build(), "ann"));
    }

    private void register(String id, String role) {
        apply(Commands.wrap(
                RegisterPeerRequest.newBuilder()
                        .setPeer(Peer.newBuilder().setId(id).setRole(role))
                        .build(),
                "ann"));
    }

    private void tier(String id, String tier) {
        apply(Commands.wrap(
                LabelPeerRequest.newBuilder().setId(id).putSet("tier", tier).build(), "ann"));
    }

    private Set<String> update(List<String> peers, List<String> services) {
        CatalogChanges changes = new CatalogChanges();
        changes.peers.addAll(peers);
        changes.services.addAll(services);
        try (StoreSnapshot view = replica.snapshot()) {
            return catalog.update(view, changes);
        }
    }

    private List<String> members(String service) {
        return catalog.service(service).instances().stream()
                .map(ServiceInstance::peerId)
                .toList();
    }

    @Test
    void changedPeer_joinsAndLeavesServices_whateverTheySelectBy() {
        service("by-role", "web", "tier=gold");
        service("by-label", "", "tier=gold");
        service("by-set", "", "tier in (gold,silver)");
        service("other", "db", "");
        register("p", "web");
        update(List.of("p"), List.of("by-role", "by-label", "by-set", "other"));

        tier("p", "gold");
        assertThat(update(List.of("p"), List.of())).containsExactlyInAnyOrder("by-role", "by-label", "by-set");
        assertThat(members("by-label")).containsExactly("p");

        tier("p", "silver");
        assertThat(update(List.of("p"), List.of())).containsExactlyInAnyOrder("by-role", "by-label");
        assertThat(members("by-label")).isEmpty();

        service("by-label", "", "tier=silver");
        update(List.of(), List.of("by-label"));
        assertThat(members("by-label")).containsExactly("p");
        tier("p", "bronze");
        assertThat(update(List.of("p"), List.of())).containsExactlyInAnyOrder("by-label", "by-set");
    }

    private void change(String writer, Message request) {
        apply(Commands.wrap(request, writer));
    }

    private void rebuild() {
        CatalogChanges changes = new CatalogChanges();
        changes.rebuildAll = true;
        try (StoreSnapshot view = replica.snapshot()) {
            catalog.update(view, changes);
        }
    }

    @ParameterizedTest
    @CsvSource({"bob, shop", "bob, shop-#", "bob-#, shop"})
    void fullCatalog_omitsOnlyTheLargestTeamsPeers_untilThereIsRoom(String writer, String role) {
        List<String> ids = IntStream.range(0, 400).mapToObj(i -> "p" + i).toList();
        for (String id : ids) {
            change(
                    writer.replace("#", id),
                    RegisterPeerRequest.newBuilder()
                            .setPeer(Peer.newBuilder().setId(id).setRole(role.replace("#", id)))
                            .build());
        }
        update(ids, List.of());
        List<String> payIds = IntStream.range(10, 60)
                .mapToObj(i -> "pay-with-a-longer-id-" + i)
                .toList();
        payIds.forEach(id -> register(id, "pay"));
        update(payIds, List.of());

        assertThat(members("pay")).isEqualTo(payIds);
        assertThat(catalog.limit().bytes()).isLessThanOrEqualTo(BYTES_MAX);
        assertThat(catalog.limit().describeLeftOut(List.of("pay"))).isEmpty();
        String omitted = ids.stream()
                .filter(id -> catalog.peer(id).isEmpty())
                .findFirst()
                .orElseThrow();
        assertThat(catalog.limit().describeLeftOut(List.of(role.replace("#", omitted))))
                .isPresent();

        List<String> others = ids.stream().filter(id -> !id.equals(omitted)).toList();
        others.forEach(this::deregister);
        update(others, List.of());
        assertThat(members(role.replace("#", omitted))).containsExactly(omitted);

        deregister(omitted);
        payIds.forEach(this::deregister);
        rebuild();
        assertThat(catalog.limit().bytes()).isZero();
        assertThat(catalog.limit().leftOutCount()).isZero();
        assertThat(catalog.services()).isEmpty();
    }

    @Test
    void recordsThatRepeatAnotherTeamsPeers_areChargedToTheirWriter() {
        IntStream.range(0, 30).forEach(i -> register("pay-" + i, "pay"));
        for (int i = 0; i < 30; i++) {
            Service.Builder copy = Service.newBuilder().setName("copy-" + i).setRole("pay");
            copy.getMetaBuilder().putAnnotations("note", "unused");
            change("bob", PutServiceRequest.newBuilder().setService(copy).build());
        }
        rebuild();

        assertThat(members("pay")).hasSize(30);
        assertThat(catalog.services()).hasSizeBetween(2, 15).allSatisfy(service -> {
            assertThat(service.instances()).hasSize(30);
            assertThat(service.service().getMeta().getAnnotationsMap()).isEmpty();
        });
    }

    @Test
    void recordThatIsLeftOut_isNotReplacedByItsRole() {
        register("p", "web");
        service("web", "web", "a,".repeat(2_000) + "a");
        rebuild();
        assertThat(catalog.service("web")).isNull();

        service("web", "web", "");
        update(List.of(), List.of("web"));
        assertThat(members("web")).containsExactly("p");
    }

    @Test
    void ordinaryPeers_fitTheDefaultHeap_withAServiceRecordAndAnIdentityEach() {
        for (int i = 0; i < 100; i++) {
            Peer.Builder peer = Peer.newBuilder()
                    .setId("orders-7d9f8b6c5d-x" + i)
                    .setRole("orders")
                    .setRegion("eu-west-1")
                    .setZone("eu-west-1a");
            peer.addEndpointsBuilder().setTransport("grpc").setAddress("10.100.100." + i + ":8080");
            change(
                    "spiffe://example.org/orders/" + i,
                    RegisterPeerRequest.newBuilder().setPeer(peer).build());
        }
        service("orders", "orders", "");
        rebuild();

        // The limit of this test is about a thousandth of the default, as is the number of peers.
        assertThat(members("orders")).hasSize(100);
    }

    private String inDns(String label, String... changedPeers) {
        update(List.of(changedPeers), List.of());
        ServiceResolution service = catalog.serviceInDns(label);
        return service == null ? null : service.service().getName();
    }

    private void deregister(String id) {
        apply(Commands.wrap(DeregisterPeerRequest.newBuilder().setId(id).build(), "ann"));
    }

    @ParameterizedTest
    @CsvSource({"OrderService, orderservice", "orderservice, OrderService", "OrderService, ORDERSERVICE"})
    void dnsName_staysWithTheFirstRole_whileItHasAnyPeer(String first, String second) {
        register("old", first);
        register("other", second);
        register("new", first);
        deregister("old");

        // The catalog reads all of this at once, as it does after a restart.
        assertThat(inDns("orderservice", "old", "other", "new")).isEqualTo(first);
        assertThat(catalog.service(second).hasHostName()).isFalse();
        assertThat(members(second)).containsExactly("other");

        deregister("new");
        assertThat(inDns("orderservice", "new")).isEqualTo(second);
        deregister("other");
        assertThat(inDns("orderservice", "other")).isNull();
    }

    @Test
    void record_reservesItsDnsName_andADottedRoleHasNone() {
        service("OrderService", "", "");
        register("other", "orderservice");
        register("dotted", "v1.orders");
        update(List.of("other", "dotted"), List.of("OrderService"));

        assertThat(inDns("orderservice")).isEqualTo("OrderService");
        assertThat(inDns("v1.orders")).isNull();
        assertThat(members("v1.orders")).containsExactly("dotted");
    }

    @Test
    void serviceIsReadWhileAPeerMatchesBriefly_thePeerDoesNotStay() {
        register("p", "web");
        update(List.of("p"), List.of());
        service("gold", "", "tier=gold");
        tier("p", "gold");
        update(List.of(), List.of("gold"));

        tier("p", "silver");
        update(List.of("p"), List.of());

        assertThat(members("gold")).isEmpty();
    }

    @Test
    void shardedService_keepsAWorkerOfAnotherNamespace_onlyWhileItHoldsAShard() {
        Service.Builder service =
                Service.newBuilder().setName("ledger").setRole("worker").setShardNamespace("accounts");
        ServiceMembers members = ServiceMembers.ofRecord(service.build());
        Peer.Builder stranger = Peer.newBuilder().setId("w").setRole("worker");
        stranger.getMetaBuilder().putLabels(ServiceRules.NAMESPACE_LABEL, "orders");

        assertThat(members.put("w", stranger.build())).isFalse();

        assertThat(members.setHolders(new TreeMap<>(Map.of("s1", "w")))).containsExactly("w");
        assertThat(members.put("w", stranger.build())).isTrue();
        assertThat(members.setHolders(new TreeMap<>())).containsExactly("w");
        assertThat(members.put("w", stranger.build())).isTrue();
        assertThat(members.instances).isEmpty();
    }
}
