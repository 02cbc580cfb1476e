import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshkit.client.Informer;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.ServiceRegistration;
import io.meshkit.testkit.RegistryTest;
import io.meshkit.testkit.TestRegistry;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.WatchPeersRequest;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** What docs/guides/testing.md shows, and that each test has an empty registry. */
@RegistryTest
class OrdersTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Peer ORDERS =
            Peer.newBuilder().setId("orders-1").setRole("orders").build();

    @Test
    void isFoundByItsRole(MeshKitClient client) throws Exception {
        assertEquals(0, client.peers().list(ListPeersRequest.getDefaultInstance()).count());
        try (ServiceRegistration registration = ServiceRegistration.start(client, ORDERS, Duration.ofSeconds(10));
                Informer<Peer> orders = Informer.peers(
                                client, WatchPeersRequest.newBuilder().setRole("orders").build())
                        .start()) {
            assertTrue(registration.awaitRegistered(PATIENCE));
            assertTrue(orders.awaitSynced(PATIENCE));
            assertEquals("orders-1", orders.list().get(0).getId());
        }
    }

    @Test
    void isGoneWhenItFallsSilent(TestRegistry registry, MeshKitClient client) {
        assertEquals(0, client.peers().list(ListPeersRequest.getDefaultInstance()).count());
        client.peers().register(ORDERS, Duration.ofSeconds(10), MutationOptions.getDefaultInstance());
        registry.advance(Duration.ofMinutes(1));
        assertEquals(PeerStatus.PEER_STATUS_LEFT, client.peers().get("orders-1").getStatus());
    }

    @Test
    void survivesAnOutage(TestRegistry registry, MeshKitClient client) {
        client.peers().register(ORDERS, MutationOptions.getDefaultInstance());
        registry.stop();
        registry.startAgain();
        assertEquals("orders-1", client.peers().get("orders-1").getId());
    }
}
