package io.omnirelay.cli.lifecycle;

import io.meshkit.api.RegistryException;
import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.RegisterPeerRequest;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

/** A client that stays open, as a running application does. */
final class Application implements AutoCloseable {
    private static final AtomicLong PEERS = new AtomicLong();

    private final Path context;
    private MeshKitClient client;

    Application(Path context) {
        this.context = context;
        this.client = MeshKitClient.open(ClientContext.load(context));
    }

    Path context() {
        return context;
    }

    synchronized MeshKitClient client() {
        return client;
    }

    synchronized void write() {
        Peer.Builder peer =
                Peer.newBuilder().setId("app-" + PEERS.incrementAndGet()).setRole("gateway");
        try {
            client.call(
                    PeerServiceGrpc.getRegisterPeerMethod(),
                    RegisterPeerRequest.newBuilder().setPeer(peer).build());
        } catch (RegistryException e) {
            throw new AssertionError("a call of " + context.getFileName() + " failed: " + e.getMessage(), e);
        }
    }

    boolean knows(String member) {
        return client().endpoints().stream().anyMatch(each -> each.node().equals(member));
    }

    /** Makes the next calls use the current files, in new TLS handshakes. */
    synchronized void reconnect() {
        client.reconnect();
    }

    /** Reads the endpoints again, too. */
    synchronized void restart() {
        client.close();
        client = MeshKitClient.open(ClientContext.load(context));
    }

    @Override
    public synchronized void close() {
        client.close();
    }
}
