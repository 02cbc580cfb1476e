package demo;

import io.meshkit.client.Informer;
import io.meshkit.client.LeaderLoop;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.ServiceCache;
import io.meshkit.client.ServiceRegistration;
import io.meshkit.client.TaskStatus;
import io.meshkit.v1.Peer;
import io.meshkit.v1.ServiceEndpoint;
import io.meshkit.v1.WatchPeersRequest;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/** Starts background tasks through the client, and reads their status. */
class Tasks {
  static void run(MeshKitClient client) throws Exception {
    Peer me = Peer.newBuilder().setId("depot-b").setRole("depot").build();
    try (ServiceCache cache = client.serviceCache()) {
      System.out.println("endpoints: " + cache.get("depot").endpoints().stream().map(ServiceEndpoint::getPeerId).toList());
    }
    ServiceRegistration registration = client.register(me, Tour.LIMIT);
    try (Informer<Peer> peers = client.informer(WatchPeersRequest.newBuilder().setRole("depot").build()).start()) {
      Tour.await("both peers", () -> peers.size() == 2);
      System.out.println("peers: " + peers.list().stream().map(Peer::getId).sorted().toList());
    }
    Tour.await("the registration", () -> registration.taskStatus().state() == TaskStatus.State.RUNNING);
    TaskStatus status = registration.taskStatus();
    System.out.println("task: " + status.kind() + " " + status.name() + " problem " + status.hasProblem());
    System.out.println("listed: " + client.backgroundTasks().stream().anyMatch(task -> task.name().equals("depot-b")));
    registration.close();
    Tour.await("the end of the registration", () -> registration.taskStatus().state() == TaskStatus.State.CLOSED);

    AtomicInteger terms = new AtomicInteger();
    try (LeaderLoop loop = client.lead("depot-job", "depot-b", Tour.LIMIT, term -> {
      if (terms.incrementAndGet() == 1) {
        throw new IllegalStateException("the first term fails");
      }
      new CountDownLatch(1).await();
    })) {
      Tour.await("a second term", () -> terms.get() == 2);
      System.out.println("leads again: " + loop.isLeading());
      System.out.println("last problem: " + loop.taskStatus().lastProblem().getCause().getMessage());
    }
  }
}
