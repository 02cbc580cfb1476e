package demo;

import com.google.protobuf.Struct;
import io.meshkit.client.FencedLock;
import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.MutationOptions;
import java.time.Duration;

/** Two contenders take a lock in turn, and the first is fenced off. */
class Locks {
  static void run(MeshKitClient client) throws Exception {
    try (FencedLock first = client.lock("catalog-import", Tour.TTL);
        FencedLock second = client.lock("catalog-import", Tour.TTL)) {
      System.out.println("first contender: " + first.tryLock(Tour.LIMIT) + " " + first.isHeld());
      System.out.println("second contender: " + second.tryLock(Duration.ofMillis(100)));
      long token = first.fencingToken();
      MutationOptions guarded = first.guarded();
      System.out.println("write under the lock: " + write(client, guarded));

      first.close();
      System.out.println("second contender after the release: " + second.tryLock(Tour.LIMIT));
      System.out.println("its token is greater: " + (second.fencingToken() > token));
      System.out.println("write of the former holder: " + write(client, guarded));
    }
  }

  private static String write(MeshKitClient client, MutationOptions options) throws Exception {
    return Tour.outcome(() -> client.config().put("catalog-import", Struct.getDefaultInstance(), options));
  }
}
