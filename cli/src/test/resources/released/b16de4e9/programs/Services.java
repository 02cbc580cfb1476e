package demo;

import io.meshkit.client.Informer;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.PeerPicker;
import io.meshkit.client.ResolvedService;
import io.meshkit.client.ServiceCache;
import io.meshkit.client.ServiceRegistration;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerEndpoint;
import io.meshkit.v1.PeerHealth;
import io.meshkit.v1.Service;
import io.meshkit.v1.ServiceEndpoint;
import io.meshkit.v1.WatchPeersRequest;
import java.util.List;
import java.util.function.Supplier;

/** Follows a service in a cache, chooses among kinds of endpoints, and reports the health of an instance. */
class Services {
  static void run(MeshKitClient client) throws Exception {
    client.services().put(Service.newBuilder().setName("catalog").setRetries(2).build());
    try (ServiceCache cache = ServiceCache.of(client, "eu", "a")) {
      ResolvedService catalog = cache.get("catalog");
      System.out.println("service: " + catalog.exists() + " " + cache.names().contains("catalog"));
      for (ServiceEndpoint endpoint : catalog.endpoints()) {
        System.out.println("endpoint: " + endpoint.getPeerId() + " " + endpoint.getTransport() + " "
            + endpoint.getAddress() + " " + catalog.labels(endpoint));
      }
      client.peers().quarantine("catalog-eu-a");
      Tour.await("the quarantine", () -> candidates(cache).equals(List.of("catalog-eu-b")));
      System.out.println("candidates after a quarantine: " + candidates(cache));
      client.peers().unquarantine("catalog-eu-a");
      System.out.println("unknown service: " + cache.getAsync("no-catalog").get().exists());
    }

    try (Informer<Peer> peers = Informer.peers(client, WatchPeersRequest.newBuilder().setRole("catalog").build()).start()) {
      peers.awaitSynced(Tour.LIMIT);
      PeerPicker tcp = PeerPicker.of(peers).speaking("tcp");
      System.out.println("over TCP: " + tcp.endpointOf(tcp.pick().orElseThrow()).orElseThrow().getAddress());
    }

    Peer me = Peer.newBuilder().setId("catalog-us-a").setRole("catalog")
        .addEndpoints(PeerEndpoint.newBuilder().setTransport("https").setAddress("127.0.0.1:7203")).build();
    Supplier<PeerHealth> failing = () -> PeerHealth.newBuilder().setErrorRate(0.75).build();
    ServiceRegistration registration = ServiceRegistration.start(client, me, Tour.TTL, failing);
    registration.awaitRegistered(Tour.LIMIT);
    Tour.await("the health", () -> client.peers().get(me.getId()).getHealth().getErrorRate() > 0);
    System.out.println("error rate: " + client.peers().get(me.getId()).getHealth().getErrorRate());
    registration.close(Tour.LIMIT);
    System.out.println("after close: " + client.peers().get(me.getId()).getStatus());
  }

  private static List<String> candidates(ServiceCache cache) {
    return cache.get("catalog").candidates().stream().map(ServiceEndpoint::getPeerId).toList();
  }
}
