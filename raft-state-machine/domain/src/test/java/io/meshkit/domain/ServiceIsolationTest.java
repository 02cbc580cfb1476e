package io.meshkit.domain;

import static io.meshkit.domain.Registry.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.ServiceRules;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.services.ServiceNames;
import io.meshkit.v1.Binding;
import io.meshkit.v1.ClusterState;
import io.meshkit.v1.Command;
import io.meshkit.v1.Credential;
import io.meshkit.v1.DeleteServiceRequest;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerEndpoint;
import io.meshkit.v1.PutServiceRequest;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.ResolveServiceRequest;
import io.meshkit.v1.ResolveServiceResponse;
import io.meshkit.v1.Service;
import io.meshkit.v1.ServiceEndpoint;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ServiceIsolationTest {
    private final Registry registry = new Registry().atNewestLevel();
    private int addresses;

    @BeforeEach
    void seed() {
        registry.seedAccess();
    }

    @AfterEach
    void close() {
        registry.close();
    }

    private void given(Message request) {
        assertThat(registry.mutate(ROOT, request).error()).isNull();
    }

    private void peer(String id, String role, String key, String value) {
        given(Make.register(Peer.newBuilder()
                .setId(id)
                .setRole(role)
                .setMeta(RecordMeta.newBuilder().putLabels(key, value))
                .addEndpoints(
                        PeerEndpoint.newBuilder().setTransport("grpc").setAddress("10.0.0." + ++addresses + ":80"))
                .build()));
    }

    private Caller admin(Binding.Builder limits) {
        given(GrantAccessRequest.newBuilder()
                .setBinding(limits.setPrincipal("shop").setRole("mesh.admin"))
                .build());
        return new Caller("shop", Credential.newBuilder().setMethod("test").build());
    }

    private static Service.Builder service(String name) {
        return Service.newBuilder().setName(name);
    }

    private static PutServiceRequest put(Service.Builder service) {
        return PutServiceRequest.newBuilder().setService(service).build();
    }

    private ErrorCode refusal(Caller caller, Service.Builder service) {
        Registry.Answer answer = registry.mutate(caller, put(service));
        return answer.isRejected() ? answer.code() : null;
    }

    private List<String> peersOf(String name) {
        return registry
                .query(ResolveServiceRequest.newBuilder().setName(name).build(), ResolveServiceResponse.class)
                .getEndpointsList()
                .stream()
                .map(ServiceEndpoint::getPeerId)
                .toList();
    }

    @Test
    void selectorWithoutRole_needsConfirmationOnceRolesAreLimited_butAnExistingOneCanBeChanged() {
        given(put(service("old").setLabelSelector("app=pay")));
        // Only an earlier release, or a restore of access, can have left such a binding beside an open service.
        registry.apply(Commands.wrapAsSystem(
                Make.request(
                        "SeedAccess restore: true bindings {principal: 'shop' role: 'mesh.admin' peer_roles: 'shop'}"),
                "meshkit:upkeep"));

        assertThat(refusal(ROOT, service("new").setLabelSelector("app=pay"))).isEqualTo(ErrorCode.INVALID_REQUEST);
        given(put(service("new").setLabelSelector("app=pay").setAnyRole(true)));
        given(put(service("old").setLabelSelector("app=pay").setPort(81)));
    }

    @Test
    void roles_keepOtherPeersWithTheSameLabelsOut() {
        peer("a", "payments", "app", "pay");
        peer("b", "billing", "app", "pay");
        peer("c", "shop", "app", "pay");
        given(put(
                service("pay").setLabelSelector("app=pay").addRoles("payments").addRoles("billing")));

        assertThat(peersOf("pay")).containsExactly("a", "b");
    }

    @Test
    void clusters_keepThePeersOfOtherClustersOut() {
        peer("none", "web", "app", "web");
        for (String cluster : List.of("ours", "theirs")) {
            given(Make.create(cluster, ClusterState.CLUSTER_STATE_PASSIVE));
            given(Make.register(Peer.newBuilder()
                    .setId(cluster)
                    .setRole("web")
                    .setClusterId(cluster)
                    .build()));
        }
        given(put(service("web").addClusters("ours")));

        assertThat(peersOf("web")).containsExactly("none", "ours");
    }

    @Test
    void serviceOfANamespace_hasNoWorkersOfOtherNamespaces() {
        peer("own", "worker", ServiceRules.NAMESPACE_LABEL, "accounts");
        peer("unlabelled", "worker", "app", "ledger");
        peer("foreign", "worker", ServiceRules.NAMESPACE_LABEL, "carts");
        given(put(service("ledger").setRole("worker").setShardNamespace("accounts")));

        assertThat(peersOf("ledger")).containsExactly("own", "unlabelled");
    }

    @Test
    void administratorOfARole_cannotSelectOtherPeersOrShards() {
        Caller shop = admin(Binding.newBuilder().addPeerRoles("shop"));

        assertThat(List.of(
                        service("shop").setRole("payments"),
                        service("shop").setLabelSelector("app").setAnyRole(true),
                        service("shop").setLabelSelector("app").addRoles("shop").addRoles("payments"),
                        service("shop").setShardNamespace("accounts")))
                .extracting(service -> refusal(shop, service))
                .containsOnly(ErrorCode.FORBIDDEN);
        assertThat(refusal(shop, service("shop").setPort(81))).isNull();

        Service.Builder shared =
                service("shop").setLabelSelector("app").addRoles("shop").addRoles("cart");
        given(put(shared));
        assertThat(refusal(shop, shared.setPort(82))).isNull();
        assertThat(refusal(shop, shared.addRoles("payments"))).isEqualTo(ErrorCode.FORBIDDEN);
    }

    @Test
    void administratorOfALabel_cannotShadowOrAliasAnotherRole() {
        peer("p", "payments", "team", "pay");
        peer("s", "shop", "team", "shop");
        Caller shop = admin(Binding.newBuilder().setLabelSelector("team=shop"));
        RecordMeta own = RecordMeta.newBuilder().putLabels("team", "shop").build();

        assertThat(List.of(
                        service("payments").setLabelSelector("team=shop"),
                        service("Payments").setLabelSelector("team=shop"),
                        service("alias").setRole("payments")))
                .extracting(service -> refusal(shop, service.setMeta(own)))
                .containsOnly(ErrorCode.FORBIDDEN);
        assertThat(refusal(shop, service("store").setLabelSelector("team=shop").setMeta(own)))
                .isNull();
    }

    @Test
    void recordsCannotDifferOnlyInCase() {
        given(put(service("OrderService")));
        assertThat(refusal(ROOT, service("orderservice"))).isEqualTo(ErrorCode.PRECONDITION_FAILED);

        given(DeleteServiceRequest.newBuilder().setName("OrderService").build());
        given(put(service("orderservice")));
        assertThat(refusal(ROOT, service("OrderService"))).isEqualTo(ErrorCode.PRECONDITION_FAILED);
    }

    @Test
    void recordNamesThatEarlierVersionsRefuse_needFeatureLevel4() {
        assertThat(List.of("orders", "node_exporter", "OrderService"))
                .extracting(name -> ServiceNames.neededLevel(
                        Command.newBuilder().setPutService(put(service(name))).build()))
                .containsExactly(1, 4, 4);
    }
}
