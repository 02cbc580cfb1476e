package demo;

import static demo.Tour.LIMIT;
import static demo.Tour.OPTIONS;

import io.meshkit.client.Informer;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.PeerNameResolverProvider;
import io.meshkit.client.PeerPicker;
import io.meshkit.client.ServiceRegistration;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerEndpoint;
import io.meshkit.v1.ResolveServiceRequest;
import io.meshkit.v1.Service;
import io.meshkit.v1.WatchPeersRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Registers a service instance, and finds the instances of the service. */
class Discovery {
  static void run(MeshKitClient client) throws Exception {
    Peer me = Peer.newBuilder().setId("billing-ap-a").setRole("billing").setRegion("ap").setZone("a")
        .addEndpoints(PeerEndpoint.newBuilder().setTransport("grpc").setAddress("127.0.0.1:7104")).build();
    CompletableFuture<Peer> registered = new CompletableFuture<>();
    ServiceRegistration registration = ServiceRegistration.start(client, me, Tour.TTL, new ServiceRegistration.Listener() {
      @Override
      public void registered(Peer peer) {
        registered.complete(peer);
      }
    });
    System.out.println("registration: " + registration.awaitRegistered(LIMIT) + " " + registration.state() + " "
        + registered.get().getId());
    registration.update(me.toBuilder().setMeshVersion("1.1").build());
    Tour.await("the update", () -> client.peers().get(me.getId()).getMeshVersion().equals("1.1"));

    try (Informer<Peer> peers = Informer.peers(client, WatchPeersRequest.newBuilder().setRole("billing").build()).start()) {
      peers.awaitSynced(LIMIT);
      PeerPicker picker = PeerPicker.of(peers);
      System.out.println("candidates: " + ids(picker));
      System.out.println("in the region: " + ids(picker.near("eu", "c")));
      PeerPicker near = picker.near("eu", "a");
      System.out.println("in the zone: " + near.pick().orElseThrow().getId());
      for (String key : List.of("customer-1", "customer-2", "customer-3")) {
        System.out.println("peer for " + key + ": " + picker.pick(key).orElseThrow().getId());
      }
      client.peers().quarantineAsync("billing-eu-a", OPTIONS).get();
      Tour.await("the quarantine", () -> !ids(near).contains("billing-eu-a"));
      System.out.println("after a quarantine: " + ids(near));
    }

    client.services().put(Service.newBuilder().setName("billing").build(), OPTIONS);
    System.out.println("endpoints of the service: "
        + client.services().resolve(ResolveServiceRequest.newBuilder().setName("billing").build()).getEndpointsCount());
    System.out.println("scheme for gRPC: " + new PeerNameResolverProvider(client, "eu", "a").getDefaultScheme());

    registration.close();
    System.out.println("registration after close: " + registration.state());
  }

  private static List<String> ids(PeerPicker picker) {
    return picker.candidates().stream().map(Peer::getId).toList();
  }
}
