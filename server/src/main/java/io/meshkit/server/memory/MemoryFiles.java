package io.meshkit.server.memory;

import io.meshkit.domain.rows.Bytes;
import io.meshkit.server.config.ConfigException;
import io.meshkit.server.config.ServerConfig;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The files of a registry in memory, beside its {@link MemoryIdentity}: one administrator, the configuration, and
 * {@code client.yaml} for clients. All are new each time.
 */
public final class MemoryFiles {
    static final String HOST = "127.0.0.1";
    static final String NODE = "memory";
    private static final int TOKEN_BYTES = 32;

    /**
     * Below the range that systems use for outgoing connections, so that a stopped registry finds its ports free again.
     */
    private static final int PORT_MIN = 28_000;

    private static final int PORT_MAX = 32_000;

    /** HTTPS and gRPC are served; the Raft port and the node port only need a number. */
    private static final int PORTS = 4;

    private MemoryFiles() {}

    /**
     * Writes the files.
     *
     * @param directory exists, and only its owner has access
     */
    public static ServerConfig write(Path directory, MemoryIdentity identity) throws IOException, ConfigException {
        String token = token();
        int port = freePorts();
        write(
                directory,
                Map.of(
                        "admin.token", token + "\n",
                        "access.yaml", access(token),
                        "registry.yaml", registry(identity, port),
                        "client.yaml", client(identity, port)));
        return ServerConfig.load(directory.resolve("registry.yaml"), Map.of(), List.of());
    }

    /** Writes files by name. They are not synced to the disk, because they last no longer than their directory. */
    static void write(Path directory, Map<String, String> texts) throws IOException {
        for (Map.Entry<String, String> text : texts.entrySet()) {
            Files.writeString(directory.resolve(text.getKey()), text.getValue());
        }
    }

    /** The first of {@link #PORTS} free ports in a row. */
    private static int freePorts() {
        while (true) {
            int first = PORT_MIN + PORTS * ThreadLocalRandom.current().nextInt((PORT_MAX - PORT_MIN) / PORTS);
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

    private static String token() {
        byte[] secret = new byte[TOKEN_BYTES];
        new SecureRandom().nextBytes(secret);
        return "mkr_" + Base64.getUrlEncoder().withoutPadding().encodeToString(secret);
    }

    private static String access(String token) {
        byte[] hash = Bytes.sha256().digest(token.getBytes(StandardCharsets.UTF_8));
        return "principals:\n  - {name: admin, scopes: [mesh.admin], token-sha256: "
                + HexFormat.of().formatHex(hash) + "}\n";
    }

    /** Has the defaults of a real node, except for disks, other members and timeouts. */
    private static String registry(MemoryIdentity identity, int port) {
        String ports = "host: " + HOST + ", https-port: " + port + ", grpc-port: " + (port + 1) + ", raft-port: "
                + (port + 2) + ", node-port: " + (port + 3);
        String ca = identity.quoted("ca.pem");
        String certificate =
                "certificate: " + identity.quoted("server.pem") + ", key: " + identity.quoted("server.key") + ", ca: ";
        return String.join(
                "\n",
                "cluster: {id: " + identity.clusterId() + ", name: memory}",
                "node: {id: " + NODE + ", data-dir: data, initial-state: new}",
                "listen: {" + ports + "}",
                "members: [{node: " + NODE + ", " + ports + "}]",
                "tls:",
                "  client: {" + certificate + identity.quoted("client-ca.pem") + "}",
                "  raft: {" + certificate + ca + "}",
                "  reload-interval-ms: 0",
                "access: {file: access.yaml}",
                "bootstrap:",
                "  server-trust: " + ca,
                "  issuer: {certificate: " + identity.quoted("issuer.pem") + ", key: " + identity.quoted("issuer.key")
                        + "}",
                "storage: {free-bytes-min: 0}",
                "limits: {shutdown-timeout-ms: 0, request-timeout-ms: 60000}",
                "log: {directory: log}",
                "");
    }

    private static String client(MemoryIdentity identity, int port) {
        return String.join(
                "\n",
                "apiVersion: meshkit.io/v1",
                "kind: ClientContext",
                "name: memory",
                "clusterId: " + identity.clusterId(),
                "endpoints:",
                "  - {node: " + NODE + ", host: " + HOST + ", httpsPort: " + port + ", grpcPort: " + (port + 1) + "}",
                "ca: " + identity.quoted("ca.pem"),
                "tokenFile: admin.token",
                "");
    }
}
