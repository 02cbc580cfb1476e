package io.meshkit.server.node.memory;

import io.meshkit.server.runtime.config.ConfigException;
import io.meshkit.server.runtime.config.ServerConfig;
import io.omnirelay.internal.secrets.Sha256;
import io.omnirelay.internal.secrets.Tokens;
import io.omnirelay.transport.internal.formats.Inline;
import io.omnirelay.transport.internal.formats.Mapping;
import io.omnirelay.transport.internal.formats.YamlWriter;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Generates the files with which the testkit's in-memory registry starts: its configuration with free ports, an access
 * file with one administrator and that administrator's token, and a {@code client.yaml} for clients. They are created
 * anew for each process; the certificates come from the shared {@link MemoryIdentity}.
 */
public final class MemoryFiles {
    static final String HOST = "127.0.0.1";
    static final String NODE = "memory";

    /** The range is below the ephemeral ports, so that a restarted registry finds its ports still free. */
    private static final int PORT_MIN = 28_000;

    private static final int PORT_MAX = 32_000;

    /** The number of ports of a node. Only HTTPS and gRPC are opened; the Raft and node ports are unused. */
    private static final int PORT_COUNT = 4;

    private MemoryFiles() {}

    /**
     * Writes the files, and returns the server configuration.
     *
     * @param directory an existing directory that only its owner can access
     */
    public static ServerConfig write(Path directory, MemoryIdentity identity) throws IOException, ConfigException {
        String token = Tokens.generateStaticToken();
        int port = findFreePorts();
        write(
                directory,
                Map.of(
                        "admin.token", token + "\n",
                        "access.yaml", accessYaml(token),
                        "registry.yaml", registryYaml(identity, port),
                        "client.yaml", clientYaml(identity, port)));
        // Tests advance the clock to make leases expire, which the guard would mistake for an outage.
        return ServerConfig.load(
                directory.resolve("registry.yaml"), Map.of(), List.of("leases.expiry-guard-percent=0"));
    }

    /** Writes files by name. They are not synced to the disk, because they last no longer than their directory. */
    static void write(Path directory, Map<String, String> texts) throws IOException {
        for (Map.Entry<String, String> text : texts.entrySet()) {
            Files.writeString(directory.resolve(text.getKey()), text.getValue());
        }
    }

    /** Returns the first of {@link #PORT_COUNT} consecutive ports, of which the two that are served are free. */
    private static int findFreePorts() {
        while (true) {
            int first = PORT_MIN + PORT_COUNT * ThreadLocalRandom.current().nextInt((PORT_MAX - PORT_MIN) / PORT_COUNT);
            if (isFree(first) && isFree(first + 1)) {
                return first;
            }
        }
    }

    private static boolean isFree(int port) {
        InetSocketAddress address = new InetSocketAddress(HOST, port);
        try (ServerSocket tcp = new ServerSocket();
                DatagramSocket udp = new DatagramSocket(address)) {
            tcp.bind(address);
            return udp.isBound();
        } catch (IOException e) {
            return false;
        }
    }

    private static String accessYaml(String token) {
        Mapping admin = Mapping.of("name", "admin")
                .with("scopes", List.of("mesh.admin"))
                .with("token-sha256", Sha256.hex(token));
        return YamlWriter.print(Mapping.of("principals", List.of(new Inline(admin))));
    }

    /**
     * Returns the server's configuration. It keeps the defaults, except that it does not check free disk space, reload
     * certificates or wait at shutdown, and allows requests a minute.
     */
    private static String registryYaml(MemoryIdentity identity, int port) {
        Mapping ports = Mapping.of("host", HOST)
                .with("https-port", port)
                .with("grpc-port", port + 1)
                .with("raft-port", port + 2)
                .with("node-port", port + 3);
        Mapping member = Mapping.of("node", NODE);
        member.putAll(ports);
        Mapping tls = Mapping.of("client", keyPair(identity, "server").with("ca", identity.file("client-ca.pem")))
                .with("raft", keyPair(identity, "server").with("ca", identity.file("ca.pem")))
                .with("reload-interval-ms", 0);
        Mapping bootstrap =
                Mapping.of("server-trust", identity.file("ca.pem")).with("issuer", keyPair(identity, "issuer"));
        Mapping cluster = Mapping.of("id", identity.clusterId()).with("name", "memory");
        return YamlWriter.print(Mapping.of("cluster", cluster)
                .with("node", Mapping.of("id", NODE).with("data-dir", "data").with("initial-state", "new"))
                .with("listen", ports)
                .with("members", List.of(member))
                .with("tls", tls)
                .with("access", Mapping.of("file", "access.yaml"))
                .with("bootstrap", bootstrap)
                .with("storage", Mapping.of("free-bytes-min", 0))
                .with("limits", Mapping.of("shutdown-timeout-ms", 0).with("request-timeout-ms", 60_000))
                .with("log", Mapping.of("directory", "log")));
    }

    private static Mapping keyPair(MemoryIdentity identity, String name) {
        return Mapping.of("certificate", identity.file(name + ".pem")).with("key", identity.file(name + ".key"));
    }

    private static String clientYaml(MemoryIdentity identity, int port) {
        Mapping endpoint = Mapping.of("node", NODE)
                .with("host", HOST)
                .with("httpsPort", port)
                .with("grpcPort", port + 1);
        return YamlWriter.print(Mapping.of("apiVersion", "meshkit.io/v1")
                .with("kind", "ClientContext")
                .with("name", "memory")
                .with("clusterId", identity.clusterId())
                .with("endpoints", List.of(new Inline(endpoint)))
                .with("ca", YamlWriter.quoted(identity.file("ca.pem")))
                .with("tokenFile", "admin.token"));
    }
}
