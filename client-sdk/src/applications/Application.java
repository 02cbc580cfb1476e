package demo;

import io.meshkit.client.ClientContext;
import io.meshkit.client.Informer;
import io.meshkit.client.LeaderLoop;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.ServiceRegistration;
import io.meshkit.client.TransportStats;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerEndpoint;
import io.meshkit.v1.Shard;
import io.meshkit.v1.WatchPeersRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Does what applications do, as docs/guides/sdk.md shows it, and prints by which transports. Arguments: client.yaml, and an id of its own. */
public final class Application {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private Application() {}

    public static void main(String[] args) throws Exception {
        String id = args[1];
        CompletableFuture<Long> led = new CompletableFuture<>();
        Peer me = Peer.newBuilder()
                .setId(id)
                .setRole("orders")
                .addEndpoints(PeerEndpoint.newBuilder().setTransport("grpc").setAddress("127.0.0.1:7001"))
                .build();
        try (MeshKitClient client = MeshKitClient.open(ClientContext.load(Path.of(args[0])));
                ServiceRegistration registration = ServiceRegistration.start(client, me, Duration.ofSeconds(10));
                Informer<Peer> orders = Informer.peers(
                                client, WatchPeersRequest.newBuilder().setRole("orders").build())
                        .start();
                LeaderLoop leader = LeaderLoop.start(client, "billing-" + id, id, Duration.ofSeconds(10), term -> {
                    Shard invoices = Shard.newBuilder()
                            .setNamespace("billing")
                            .setShardId("invoices-" + id)
                            .setOwnerNodeId(id)
                            .build();
                    client.shards().upsert(invoices, term.guarded(MutationOptions.getDefaultInstance()));
                    led.complete(term.fencingToken());
                    Thread.sleep(PATIENCE.toMillis());
                })) {
            require(registration.awaitRegistered(PATIENCE), "not registered");
            require(orders.awaitSynced(PATIENCE), "not synced");
            require(led.get(PATIENCE.toSeconds(), TimeUnit.SECONDS) > 0, "not elected");
            TreeSet<String> transports = new TreeSet<>();
            for (TransportStats.Node node : client.transportStats().nodes()) {
                node.calls().keySet().forEach(kind -> transports.add(kind.toString()));
            }
            System.out.println("ok by " + transports);
        }
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalStateException(otherwise);
        }
    }
}
