package demo;

import static demo.Tour.OPTIONS;

import com.google.protobuf.Struct;
import io.meshkit.client.LeaderLoop;
import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.MutationOptions;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

/** Two candidates lead one after the other, and the first one is fenced off. */
class Leader {
  static void run(MeshKitClient client) throws Exception {
    CompletableFuture<LeaderLoop.Term> firstTerm = new CompletableFuture<>();
    CompletableFuture<LeaderLoop.Term> secondTerm = new CompletableFuture<>();
    LeaderLoop first = start(client, "first", firstTerm);
    LeaderLoop.Term former = firstTerm.get();
    long formerToken = former.fencingToken();
    MutationOptions formerGuard = former.guarded(OPTIONS);
    try (LeaderLoop second = start(client, "second", secondTerm)) {
      System.out.println("leading: first " + first.isLeading() + ", second " + second.isLeading());
      System.out.println("write of the leader: " + write(client, formerGuard));
      first.close();
      LeaderLoop.Term next = secondTerm.get();
      System.out.println("first closed: " + first.awaitClosed(Tour.LIMIT));
      System.out.println("leading: first " + former.isLeading() + ", second " + next.isLeading());
      System.out.println("fencing token grew: " + (next.fencingToken() > formerToken));
      System.out.println("write of the former leader: " + write(client, formerGuard));
      System.out.println("write of the next leader: " + write(client, next.guarded(OPTIONS)));
    }
  }

  private static LeaderLoop start(MeshKitClient client, String candidate, CompletableFuture<LeaderLoop.Term> elected) {
    return LeaderLoop.start(client, "invoicing", candidate, Tour.TTL, term -> {
      elected.complete(term);
      new CountDownLatch(1).await(); // Until the loop interrupts the work.
    });
  }

  private static String write(MeshKitClient client, MutationOptions guard) throws Exception {
    return Tour.outcome(() -> client.config().patch("invoicing", Struct.getDefaultInstance(), guard));
  }
}
