package demo;

import static demo.Tour.OPTIONS;

import com.google.protobuf.Struct;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.OwnedShard;
import io.meshkit.client.ShardHandler;
import io.meshkit.client.ShardOwner;
import io.meshkit.client.ShardOwnerOptions;
import io.meshkit.client.ShardRoute;
import io.meshkit.v1.ListWorkersRequest;
import io.meshkit.v1.MutationOptions;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListSet;

/** One worker hands its shards over to another, and calls are routed to whichever holds a shard. */
class Owners implements ShardHandler {
  private static final String NAMESPACE = "invoices";
  private static final int SHARDS = 4;

  private final Set<String> acquired = new ConcurrentSkipListSet<>();
  private final Set<String> released = new ConcurrentSkipListSet<>();
  private final Set<String> lost = new ConcurrentSkipListSet<>();

  @Override
  public void acquired(OwnedShard shard) {
    acquired.add(shard.id());
  }

  @Override
  public CompletionStage<?> released(OwnedShard shard) {
    released.add(shard.id());
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public void lost(OwnedShard shard) {
    lost.add(shard.id());
  }

  static void run(MeshKitClient client) throws Exception {
    Owners firstHandler = new Owners();
    ShardOwner first = client.own(NAMESPACE, firstHandler, options("invoicer-1", 7201));
    Tour.await("all shards", () -> firstHandler.acquired.size() == SHARDS);
    System.out.println(first.nodeId() + " is " + first.state() + " on " + firstHandler.acquired);
    System.out.println("policy: " + client.rebalancing().policy(NAMESPACE).getMode());
    OwnedShard former = first.shard("i-0").orElseThrow();
    MutationOptions formerGuard = former.guarded(OPTIONS);
    System.out.println("write of the owner: " + write(client, formerGuard));
    System.out.println("route before: " + route(client, "invoicer-1").address("grpc").orElseThrow());
    for (String key : List.of("customer-1", "customer-2", "customer-3")) {
      System.out.println("shard for " + key + ": " + client.router(NAMESPACE).shardOf(key).orElseThrow());
    }

    Owners secondHandler = new Owners();
    try (ShardOwner second = client.own(NAMESPACE, secondHandler, options("invoicer-2", 7202))) {
      ListWorkersRequest workers = ListWorkersRequest.newBuilder().setNamespace(NAMESPACE).build();
      Tour.await("two workers", () -> client.workers().list(workers).count() == 2);
      first.close();
      Tour.await("the hand-over", () -> secondHandler.acquired.size() == SHARDS);
      System.out.println(first.nodeId() + " is " + first.state() + ", released " + firstHandler.released + ", lost "
          + firstHandler.lost);
      OwnedShard next = second.shard("i-0").orElseThrow();
      System.out.println("owned: former " + former.isOwned() + ", next " + next.isOwned());
      System.out.println("epoch grew: " + (next.epoch() > former.epoch()));
      System.out.println("write of the former owner: " + write(client, formerGuard));
      System.out.println("route after: " + route(client, "invoicer-2").address("grpc").orElseThrow());
    }
  }

  private static ShardOwnerOptions options(String id, int port) {
    return ShardOwnerOptions.DEFAULT.withNodeId(id).withLeaseTtl(Tour.TTL).withCloseWithin(Duration.ofSeconds(30))
        .withRegion("eu").withZone("a").withLabel("team", "billing").withEndpoint("grpc", "127.0.0.1:" + port);
  }

  private static ShardRoute route(MeshKitClient client, String holder) throws Exception {
    Tour.await("a route to " + holder, () -> client.route(NAMESPACE, "i-0")
        .filter(route -> route.nodeId().equals(holder) && route.address("grpc").isPresent())
        .isPresent());
    return client.route(NAMESPACE, "i-0").orElseThrow();
  }

  private static String write(MeshKitClient client, MutationOptions guard) throws Exception {
    return Tour.outcome(() -> client.config().patch("invoices", Struct.getDefaultInstance(), guard));
  }
}
