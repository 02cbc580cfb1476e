package demo;

import io.meshkit.api.RegistryException;
import io.meshkit.client.ClientContext;
import io.meshkit.client.ClientObserver;
import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.MutationOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** Runs the programs of this release in one JVM. They print nothing that depends on timing. */
public class Tour {
  static final MutationOptions OPTIONS = MutationOptions.newBuilder().setReason("tour").build();
  static final Duration LIMIT = Duration.ofSeconds(60);
  /** Long enough that no lease ends on a busy machine. */
  static final Duration TTL = Duration.ofSeconds(60);

  public static void main(String[] args) throws Exception {
    Set<String> observed = ConcurrentHashMap.newKeySet();
    ClientObserver observer = new ClientObserver() {
      @Override
      public void leaseHeld(long id) {
        observed.add("lease");
      }

      @Override
      public void shardHeld(String namespace) {
        observed.add("shard of " + namespace);
      }

      @Override
      public void watchStarted(String method) {
        observed.add("watch");
      }
    };
    try (MeshKitClient client =
        ClientContext.load(Path.of(args[0])).toBuilder().observer(observer).followPrimary(true).build()) {
      Futures.run(client);
      Discovery.run(client);
      Leader.run(client);
      Owners.run(client);
    }
    System.out.println("observed: " + new TreeSet<>(observed));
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
    } catch (ExecutionException e) {
      return ((RegistryException) e.getCause()).code().name();
    }
  }
}
