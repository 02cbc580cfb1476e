package demo;

import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.Shard;

/** Creates the shards of a namespace, and asks why a key has no route. */
class Shards {
  static void run(MeshKitClient client) throws Exception {
    System.out.println("created: " + client.shards().create("articles", 3).stream().map(Shard::getShardId).toList());
    System.out.println("route without a worker: " + route(client, "articles"));
    System.out.println("route without shards: " + route(client, "no-articles"));
  }

  private static String route(MeshKitClient client, String namespace) throws Exception {
    return Tour.outcome(() -> client.router(namespace).require("article-1"));
  }
}
