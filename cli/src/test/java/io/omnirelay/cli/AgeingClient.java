package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import io.meshkit.testing.Await;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.RegisterPeerRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** An application that stays connected, writes continuously, and collects the calls that fail. */
final class AgeingClient implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofMillis(200);

    private final Path context;
    private final MeshKitClient client;
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final AtomicInteger calls = new AtomicInteger();
    private final Thread thread = Thread.ofPlatform().daemon().unstarted(this::run);
    private volatile boolean closed;

    private AgeingClient(Path context) {
        this.context = context;
        this.client = MeshKitClient.open(ClientContext.load(context));
    }

    static AgeingClient start(Path context) {
        AgeingClient started = new AgeingClient(context);
        started.thread.start();
        return started;
    }

    Path context() {
        return context;
    }

    int calls() {
        return calls.get();
    }

    private void run() {
        while (!closed) {
            Peer.Builder peer = Peer.newBuilder()
                    .setId(context.getFileName() + "-" + calls.get())
                    .setRole("gateway");
            try {
                register(peer);
            } catch (RuntimeException e) {
                failures.add(Instant.now() + " " + e);
            }
            calls.incrementAndGet();
            LockSupport.parkNanos(INTERVAL.toNanos());
        }
    }

    private synchronized void register(Peer.Builder peer) {
        client.call(
                PeerServiceGrpc.getRegisterPeerMethod(),
                RegisterPeerRequest.newBuilder().setPeer(peer).build());
    }

    /** The client is never opened again, so it has to learn of new members from the quorum. */
    void awaitKnows(String member) {
        Await.until(
                context + " learns of " + member,
                () -> client.endpoints().stream()
                        .anyMatch(endpoint -> endpoint.node().equals(member)));
    }

    /** Makes the next calls use the current files, in new TLS handshakes. */
    synchronized void reconnect() {
        client.reconnect();
    }

    /** Waits for a call that begins after now, and requires that no call has failed so far. */
    void verify() {
        int before = calls.get();
        Await.until(context + " calls", () -> calls.get() > before + 1);
        assertThat(failures).as("failed calls of %s", context).isEmpty();
    }

    @Override
    public void close() throws InterruptedException {
        closed = true;
        thread.join();
        client.close();
    }
}
