package demo;

import static demo.Tour.OPTIONS;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.ListShardsRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.WatchPeersRequest;
import io.meshkit.v1.WatchResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;

/** Uses the asynchronous forms of the calls, and a watch as a reactive stream. */
class Futures {
  static void run(MeshKitClient client) throws Exception {
    System.out.println("async get: " + client.peers().getAsync("billing-eu-a").thenApply(Peer::getZone).get());
    System.out.println("async get of a missing peer: " + Tour.outcome(client.peers().getAsync("nobody")::get));
    System.out.println("async peers: "
        + client.peers().listAsync(ListPeersRequest.newBuilder().setRole("billing").build()).get().size());
    System.out.println("async shards: "
        + client.shards().listAsync(ListShardsRequest.newBuilder().setNamespace("invoices").build()).get().size());

    Struct limits = Struct.newBuilder().putFields("rate", Value.newBuilder().setStringValue("low").build()).build();
    MutationOptions create = OPTIONS.toBuilder().setIfNoneMatch("*").build();
    System.out.println("async patch, then get: " + client.config().patchAsync("billing", limits, create)
        .thenCompose(patched -> client.config().getAsync("billing"))
        .get().getDocument().getFieldsOrThrow("rate").getStringValue());
    System.out.println("create twice: " + Tour.outcome(client.config().patchAsync("billing", limits, create)::get));
    System.out.println("regions: " + Tour.outcome(client.replication()::regions));

    CompletableFuture<String> synced = new CompletableFuture<>();
    client.publisher(WatchPeersRequest.newBuilder().setRole("billing").build()).subscribe(new Flow.Subscriber<>() {
      private Flow.Subscription subscription;

      @Override
      public void onSubscribe(Flow.Subscription subscription) {
        this.subscription = subscription;
        subscription.request(1);
      }

      @Override
      public void onNext(WatchResponse message) {
        if (message.hasSynced()) {
          synced.complete("synced");
          subscription.cancel();
        } else {
          subscription.request(1);
        }
      }

      @Override
      public void onError(Throwable failure) {
        synced.completeExceptionally(failure);
      }

      @Override
      public void onComplete() {
        synced.complete("ended early");
      }
    });
    System.out.println("publisher: " + synced.get());
  }
}
