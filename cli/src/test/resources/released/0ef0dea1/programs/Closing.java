package demo;

import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.Peer;

/** Closes two clients, of which one keeps its lease. */
class Closing {
  static void run(ClientContext context, MeshKitClient observer) throws Exception {
    MeshKitClient leaving = registered(context, "depot-c");
    leaving.close();
    System.out.println("closed: " + observer.peers().get("depot-c").getStatus());
    try {
      leaving.register(peer("depot-c"), Tour.LIMIT);
    } catch (IllegalStateException e) {
      System.out.println("a closed client starts no task");
    }

    registered(context, "depot-d").closeAndKeepLeases();
    System.out.println("closed with its lease kept: " + observer.peers().get("depot-d").getStatus());
  }

  private static MeshKitClient registered(ClientContext context, String id) throws Exception {
    MeshKitClient client = MeshKitClient.open(context);
    client.register(peer(id), Tour.LIMIT).awaitRegistered(Tour.LIMIT);
    return client;
  }

  private static Peer peer(String id) {
    return Peer.newBuilder().setId(id).setRole("depot-batch").build();
  }
}
