package io.meshkit.bench.systems;

import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.maintenance.StatusResponse;
import io.meshkit.process.BackgroundProcess;
import io.meshkit.process.ExternalPrograms;
import io.meshkit.process.SupervisedProcess;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A local three-node etcd cluster that the benchmark compares with the registry. Writes are durable, and TLS and
 * authentication are optional.
 */
final class EtcdCluster extends SystemUnderTest {
    private static final int NODES = 3;
    private static final int STATUS_TIMEOUT_SECONDS = 5;
    /** The default quota of 2 GiB would stop a long run. */
    private static final long QUOTA_BYTES = 8L << 30;

    private final Map<String, String> clientUrls;
    private final String version;
    private final @Nullable EtcdSecurity security;
    private boolean authenticationEnabled;

    private EtcdCluster(
            List<SupervisedProcess> nodes,
            Map<String, String> clientUrls,
            String version,
            @Nullable EtcdSecurity security) {
        super(nodes);
        this.clientUrls = clientUrls;
        this.version = version;
        this.security = security;
    }

    /**
     * Configures a cluster without starting it.
     *
     * @param basePort the first port; each node uses two
     * @param security null for neither TLS nor authentication
     */
    static EtcdCluster create(Path binary, Path directory, int basePort, @Nullable EtcdSecurity security)
            throws IOException {
        String urlPrefix = (security == null ? "http" : "https") + "://127.0.0.1:";
        Map<String, String> clientUrls = new LinkedHashMap<>();
        IntStream.range(0, NODES).forEach(i -> clientUrls.put("etcd-" + (i + 1), urlPrefix + (basePort + 2 * i)));
        Map<String, String> peerUrls = new LinkedHashMap<>();
        IntStream.range(0, NODES).forEach(i -> peerUrls.put("etcd-" + (i + 1), urlPrefix + (basePort + 2 * i + 1)));
        String initialCluster = peerUrls.entrySet().stream()
                .map(peer -> peer.getKey() + "=" + peer.getValue())
                .collect(Collectors.joining(","));
        List<SupervisedProcess> nodes = new ArrayList<>();
        for (String name : clientUrls.keySet()) {
            Path home = Files.createDirectories(directory.resolve(name));
            List<String> command = new ArrayList<>(List.of(
                    binary.toString(),
                    "--name=" + name,
                    "--data-dir=" + home.resolve("data"),
                    "--listen-client-urls=" + clientUrls.get(name),
                    "--advertise-client-urls=" + clientUrls.get(name),
                    "--listen-peer-urls=" + peerUrls.get(name),
                    "--initial-advertise-peer-urls=" + peerUrls.get(name),
                    "--initial-cluster=" + initialCluster,
                    "--initial-cluster-token=bench",
                    "--quota-backend-bytes=" + QUOTA_BYTES,
                    "--logger=zap",
                    "--log-level=error"));
            if (security != null) {
                command.addAll(security.writeCertificates(name, home));
            }
            nodes.add(SupervisedProcess.of(
                    name, new BackgroundProcess.Spec(command, home, home.resolve("console.log"), Map.of())));
        }
        String version = ExternalPrograms.run(binary.toString(), "--version");
        return new EtcdCluster(nodes, clientUrls, version.lines().findFirst().orElse(""), security);
    }

    @Override
    public void start() throws IOException {
        super.start();
        if (security != null && !authenticationEnabled) {
            try (Client client = client(nodeNames())) {
                EtcdSecurity.enableAuthentication(client);
            }
            authenticationEnabled = true;
        }
    }

    private Client client(List<String> targetNodes) {
        ClientBuilder client = Client.builder()
                .endpoints(targetNodes.stream()
                        .map(node -> String.valueOf(clientUrls.get(node)))
                        .toArray(String[]::new));
        return (security == null ? client : security.configureTls(client)).build();
    }

    @Override
    public String description() {
        return version + "; jetcd; "
                + (security == null
                        ? "no TLS, no authentication"
                        : "client and peer TLS, authentication by client certificate");
    }

    @Override
    public Driver openDriver(Dataset dataset, String transport, List<String> targetNodes) {
        return new EtcdDriver(client(targetNodes), dataset, this::findLeader);
    }

    @Override
    public IntFunction<FleetInstance> instanceFactory() {
        SslContext tls = security == null ? null : security.clientContext();
        List<InetSocketAddress> addresses = clientUrls.values().stream()
                .map(URI::create)
                .map(uri -> new InetSocketAddress(uri.getHost(), uri.getPort()))
                .toList();
        GrpcConnector nodes = new GrpcConnector(addresses, tls);
        // Creates a simulated application instance, whose number selects the node that it connects to.
        return number -> new EtcdInstance(new GrpcConnection(nodes, number));
    }

    /** Returns the name of the leader, or an empty string if no running node reports that it leads. */
    private String findLeader() {
        for (Member member : runningMembers()) {
            String uri = String.valueOf(clientUrls.get(member.name()));
            try (Client client = client(List.of(member.name()))) {
                StatusResponse status =
                        client.getMaintenanceClient().statusMember(uri).get(STATUS_TIMEOUT_SECONDS, TimeUnit.SECONDS);
                if (status.getLeader() == status.getHeader().getMemberId()) {
                    return member.name();
                }
            } catch (ExecutionException | TimeoutException e) {
                // Try the next node.
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return "";
            }
        }
        return "";
    }
}
