package demo;

import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;

/** Runs the programs of this release in one JVM. They print nothing that depends on timing. */
public class Tour {
  /** Also the TTL, so that no lease expires on a busy machine. */
  static final Duration LIMIT = Duration.ofSeconds(60);

  public static void main(String[] args) throws Exception {
    ClientContext context = ClientContext.load(Path.of(args[0]));
    try (MeshKitClient client = context.toBuilder().build()) {
      client.ping(LIMIT);
      Tasks.run(client);
      Closing.run(context, client);
    }
  }

  static void await(String what, Callable<Boolean> condition) throws Exception {
    long deadline = System.nanoTime() + LIMIT.toNanos();
    while (!condition.call()) {
      if (System.nanoTime() > deadline) {
        throw new TimeoutException(what);
      }
      Thread.sleep(10);
    }
  }
}
