package demo;

import io.meshkit.api.RegistryException;
import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;

/** Runs the programs of this release in one JVM. They print nothing that depends on timing. */
public class Tour {
  static final Duration LIMIT = Duration.ofSeconds(60);
  /** Long enough that no lease ends on a busy machine. */
  static final Duration TTL = Duration.ofSeconds(60);

  public static void main(String[] args) throws Exception {
    try (MeshKitClient client = ClientContext.load(Path.of(args[0])).toBuilder().build()) {
      System.out.println("ping: " + outcome(() -> client.ping(LIMIT)));
      Settings.run(client);
      Locks.run(client);
      Services.run(client);
      Shards.run(client);
    }
  }

  static void await(String what, Callable<Boolean> condition) throws Exception {
    long start = System.nanoTime();
    while (!condition.call()) {
      if (System.nanoTime() - start > LIMIT.toNanos()) {
        throw new TimeoutException(what);
      }
      Thread.sleep(10);
    }
  }

  /** Returns "ok", or the code of the error that the call ends with. */
  static String outcome(Callable<?> call) throws Exception {
    try {
      call.call();
      return "ok";
    } catch (RegistryException e) {
      return e.code().name();
    }
  }
}
