import io.meshkit.client.Informer;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.ServiceRegistration;
import io.meshkit.testkit.TestRegistry;
import io.meshkit.v1.Peer;
import io.meshkit.v1.WatchPeersRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Starts the testkit's registry, registers a peer with a lease, finds it with a watch, and checks the cleanup. */
class OnWindows {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    public static void main(String[] args) throws Exception {
        Peer orders = Peer.newBuilder().setId("orders-1").setRole("orders").build();
        Path directory;
        try (TestRegistry registry = TestRegistry.start()) {
            directory = registry.clientYaml().getParent();
            MeshKitClient client = registry.client();
            try (ServiceRegistration registration = ServiceRegistration.start(client, orders, PATIENCE)) {
                if (!registration.awaitRegistered(PATIENCE)) {
                    throw new AssertionError("the peer was not registered");
                }
                try (Informer<Peer> peers = Informer.peers(client, WatchPeersRequest.getDefaultInstance()).start()) {
                    if (!peers.awaitSynced(PATIENCE) || !peers.list().get(0).getId().equals("orders-1")) {
                        throw new AssertionError("the peer was not found");
                    }
                }
                registry.stop();
                registry.startAgain();
                client.peers().get("orders-1");
            }
        }
        if (Files.exists(directory)) {
            throw new AssertionError("the registry has left its files in " + directory);
        }
        System.out.println("passed on " + System.getProperty("os.name"));
    }
}
