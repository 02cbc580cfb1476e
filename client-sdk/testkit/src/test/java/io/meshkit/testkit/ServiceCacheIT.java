package io.meshkit.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.client.MeshKitClient;
import io.meshkit.client.ServiceCache;
import io.meshkit.client.ServiceRegistration;
import io.meshkit.testing.Await;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerEndpoint;
import io.meshkit.v1.PeerHealth;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.Service;
import io.meshkit.v1.ServiceEndpoint;
import io.meshkit.v1.ServiceLocality;
import io.meshkit.v1.ServiceSubset;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@RegistryTest
@Timeout(120)
class ServiceCacheIT {
    private static final MutationOptions WHY =
            MutationOptions.newBuilder().setReason("test").build();

    private MeshKitClient client;
    private ServiceCache cache;

    @BeforeEach
    void open(MeshKitClient client) {
        this.client = client;
        cache = ServiceCache.of(client, "eu", "a");
    }

    @AfterEach
    void close() {
        cache.close();
    }

    /** The peer is in the zone of its name, and has that name as a label. */
    private static Peer peer(String name) {
        return Peer.newBuilder()
                .setId(name)
                .setRole("orders")
                .setRegion("eu")
                .setZone(name)
                .setMeta(RecordMeta.newBuilder().putLabels("name", name))
                .addEndpoints(PeerEndpoint.newBuilder().setTransport("http").setAddress(name + ".example:80"))
                .build();
    }

    private void register(String... names) {
        for (String name : names) {
            client.peers().register(peer(name));
        }
    }

    private void awaitCandidates(String... names) {
        Await.every(10)
                .untilAsserted(
                        () -> assertThat(ids(cache.get("orders").candidates())).containsExactlyInAnyOrder(names));
    }

    private static List<String> ids(List<ServiceEndpoint> endpoints) {
        return endpoints.stream().map(ServiceEndpoint::getPeerId).toList();
    }

    @Test
    void get_followsRegistrationsCordonsAndDrains() {
        assertThat(cache.get("orders").exists()).isFalse();
        register("a", "b", "c");
        awaitCandidates("a", "b", "c");
        assertThat(cache.names()).containsExactly("orders");

        client.peers().cordon("a", WHY);
        client.peers().drain("b", WHY);
        awaitCandidates("c");
        assertThat(cache.get("orders").labels(cache.get("orders").endpoints().get(0)))
                .containsEntry("name", "c");

        client.peers().uncordon("a", WHY);
        awaitCandidates("a", "c");
    }

    @Test
    void candidates_areInTheOwnZone_whileItHasAPeer() {
        register("a", "b");
        awaitCandidates("a", "b");
        client.services()
                .put(Service.newBuilder()
                        .setName("orders")
                        .setLocality(ServiceLocality.SERVICE_LOCALITY_ZONE)
                        .build());
        awaitCandidates("a");
        client.peers().cordon("a", WHY);
        awaitCandidates("b");
    }

    @Test
    void candidates_areInASubsetWithoutWeight_onlyIfItIsNamed() {
        register("a", "b");
        client.services()
                .put(Service.newBuilder()
                        .setName("orders")
                        .addSubsets(ServiceSubset.newBuilder()
                                .setName("stable")
                                .setLabelSelector("name=a")
                                .setWeight(1))
                        .addSubsets(ServiceSubset.newBuilder().setName("canary").setLabelSelector("name=b"))
                        .build());
        for (int draw = 0; draw < 50; draw++) {
            assertThat(ids(cache.get("orders").candidates())).containsExactly("a");
        }
        assertThat(ids(cache.get("orders").candidates("canary", endpoint -> true)))
                .containsExactly("b");
    }

    @Test
    void get_servesTheLastEndpointsDuringAnOutage(TestRegistry registry) {
        register("a");
        awaitCandidates("a");
        registry.stop();
        try {
            assertThat(ids(cache.get("orders").candidates())).containsExactly("a");
        } finally {
            registry.startAgain();
        }
        register("b");
        awaitCandidates("a", "b");
    }

    @Test
    void candidates_avoidAPeerWhoseHealthSupplierFails() {
        AtomicBoolean broken = new AtomicBoolean();
        register("b");
        try (ServiceRegistration registration =
                ServiceRegistration.start(client, peer("a"), Duration.ofSeconds(30), () -> {
                    if (broken.get()) {
                        throw new IllegalStateException("no database");
                    }
                    return PeerHealth.getDefaultInstance();
                })) {
            awaitCandidates("a", "b");
            long lease = client.peers().get("a").getLease().getId();
            broken.set(true);
            awaitCandidates("b");
            broken.set(false);
            awaitCandidates("a", "b");
            assertThat(client.peers().get("a").getLease().getId()).isEqualTo(lease);
        }
    }
}
