package io.meshkit.jepsen.client;

import io.meshkit.client.ClientContext;
import io.meshkit.client.Endpoint;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.MeshKitClientBuilder;
import io.meshkit.client.TransportMode;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Caches the SDK clients of a fault test, one for each node, transport and credential. All workload threads share them,
 * so the nodes see as many connections as they would from a real application. Thread-safe.
 */
public final class ClientPool implements AutoCloseable {
    private final Supplier<ClientContext> context;
    private final Map<String, MeshKitClient> clients = new HashMap<>();

    /** @param context supplies the current endpoints and credentials, which change when nodes are added */
    public ClientPool(Supplier<ClientContext> context) {
        this.context = context;
    }

    /** Returns a client with the default credentials. It connects on its first call. */
    public synchronized NodeClient clientFor(String node, TransportMode transport) {
        MeshKitClient client = clients.computeIfAbsent(
                node + " " + transport.label(),
                each -> context.get().toBuilder().transport(transport).build());
        return new NodeClient(this, node, transport, client);
    }

    /** Returns a client that authenticates with the token. */
    synchronized NodeClient clientFor(String node, TransportMode transport, String token) {
        MeshKitClient client = clients.computeIfAbsent(
                node + " " + transport.label() + " " + token,
                each -> anonymousBuilder()
                        .bearerToken(() -> token)
                        .transport(transport)
                        .build());
        return new NodeClient(this, node, transport, client);
    }

    /** Returns a client that authenticates with the certificate. */
    synchronized NodeClient clientFor(String node, TransportMode transport, Path certificate, Path key) {
        MeshKitClient client = clients.computeIfAbsent(
                node + " " + transport.label() + " " + certificate,
                each -> anonymousBuilder()
                        .clientCertificate(certificate, key)
                        .transport(transport)
                        .build());
        return new NodeClient(this, node, transport, client);
    }

    Endpoint endpoint(String node) {
        return context.get().endpoints().stream()
                .filter(each -> each.node().equals(node))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown node " + node));
    }

    /** Returns a builder with the endpoints and the trusted CA, but without credentials. */
    private MeshKitClientBuilder anonymousBuilder() {
        ClientContext currentContext = context.get();
        MeshKitClientBuilder builder = MeshKitClient.builder().endpoints(currentContext.endpoints());
        Path ca = currentContext.ca();
        return ca == null ? builder : builder.ca(ca);
    }

    @Override
    public synchronized void close() {
        clients.values().forEach(MeshKitClient::close);
        clients.clear();
    }
}
