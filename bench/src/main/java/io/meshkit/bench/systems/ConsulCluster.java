package io.meshkit.bench.systems;

import io.meshkit.process.BackgroundProcess;
import io.meshkit.process.ExternalPrograms;
import io.meshkit.process.SupervisedProcess;
import io.omnirelay.transport.internal.formats.JsonWriter;
import io.omnirelay.transport.internal.formats.Mapping;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Three Consul servers on the loopback interface, with Consul's default timing and without TLS or ACLs. */
public final class ConsulCluster extends SystemUnderTest {
    /** The ports of HTTP, gossip and the servers' RPC, in this order. */
    public static final int PORTS_PER_AGENT = 3;

    private static final int SERVERS = 3;
    /** All instances of a fleet connect from one address, for which the default is 200. */
    private static final int CONNECTIONS_PER_CLIENT_MAX = 100_000;

    private final Layout layout;
    private final String version;

    private record Layout(Path binary, Path directory, int basePort) {
        int serverPort(int index) {
            return basePort + index * PORTS_PER_AGENT;
        }

        SupervisedProcess agent(String name, int port, Mapping settings) throws IOException {
            Mapping ports = Mapping.of("http", port)
                    .with("serf_lan", port + 1)
                    .with("server", port + 2)
                    .with("serf_wan", -1)
                    .with("dns", -1)
                    .with("grpc", -1);
            List<String> servers = IntStream.range(0, SERVERS)
                    .filter(index -> serverPort(index) != port)
                    .mapToObj(index -> "127.0.0.1:" + (serverPort(index) + 1))
                    .toList();
            Mapping config = settings.with("node_name", name)
                    .with("data_dir", directory.resolve(name).toString())
                    .with("bind_addr", "127.0.0.1")
                    .with("client_addr", "127.0.0.1")
                    .with("ports", ports)
                    .with("retry_join", servers)
                    .with("retry_interval", "1s")
                    .with("disable_update_check", true)
                    .with("limits", Mapping.of("http_max_conns_per_client", CONNECTIONS_PER_CLIENT_MAX));
            Path file = Files.writeString(directory.resolve(name + ".json"), JsonWriter.compact(config));
            List<String> command = List.of(binary.toString(), "agent", "-config-file=" + file);
            return SupervisedProcess.of(
                    name, new BackgroundProcess.Spec(command, directory, directory.resolve(name + ".log"), Map.of()));
        }
    }

    private ConsulCluster(Layout layout, String version, List<SupervisedProcess> servers) {
        super(servers);
        this.layout = layout;
        this.version = version;
    }

    /**
     * Configures the servers in an existing directory, without starting them.
     *
     * @throws SystemKind.NotInstalledException if {@code consul} is not on the PATH
     */
    public static ConsulCluster create(Path directory, int basePort) throws IOException {
        Path binary = SystemKind.findOnPath("consul", "micromamba install -c conda-forge consul");
        Layout layout = new Layout(binary, directory, basePort);
        List<SupervisedProcess> servers = new ArrayList<>();
        for (int i = 0; i < SERVERS; i++) {
            Mapping settings = Mapping.of("server", true).with("bootstrap_expect", SERVERS);
            servers.add(layout.agent("consul-" + (i + 1), layout.serverPort(i), settings));
        }
        String version = ExternalPrograms.run(binary.toString(), "version")
                .lines()
                .findFirst()
                .orElse("Consul");
        return new ConsulCluster(layout, version, servers);
    }

    /** Configures a client agent with these service definitions. The caller starts and stops it. */
    public SupervisedProcess clientAgent(String name, int port, List<Mapping> services) throws IOException {
        return layout.agent(name, port, Mapping.of("services", services));
    }

    @Override
    public String description() {
        return version + "; HTTP/1.1; no TLS, no ACLs";
    }

    @Override
    public Driver openDriver(Dataset dataset, String transport, List<String> nodes) {
        return new ConsulDriver(httpPorts(nodes), dataset);
    }

    @Override
    public IntFunction<FleetInstance> instanceFactory() {
        return number -> new ConsulInstance(FleetInstance.connectionOrder(httpPorts(nodeNames()), number));
    }

    private List<Integer> httpPorts(List<String> nodes) {
        return nodes.stream().map(nodeNames()::indexOf).map(layout::serverPort).toList();
    }
}
