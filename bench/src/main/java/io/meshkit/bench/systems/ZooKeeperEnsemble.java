package io.meshkit.bench.systems;

import io.meshkit.process.BackgroundProcess;
import io.meshkit.process.Jvm;
import io.meshkit.process.SupervisedProcess;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/**
 * A local three-node ZooKeeper ensemble that the benchmark compares with the registry. It runs on the same Java runtime
 * as the benchmark, with the default durability and without TLS or authentication.
 */
final class ZooKeeperEnsemble extends SystemUnderTest {
    private static final int NODES = 3;
    private static final int PORTS_PER_NODE = 3;
    private static final int STATUS_TIMEOUT_MS = 2_000;
    private static final String MAIN_CLASS = "org.apache.zookeeper.server.quorum.QuorumPeerMain";

    private final Map<String, Integer> clientPorts;

    private ZooKeeperEnsemble(List<SupervisedProcess> nodes, Map<String, Integer> clientPorts) {
        super(nodes);
        this.clientPorts = clientPorts;
    }

    /**
     * Configures an ensemble without starting it.
     *
     * @param basePort the first port; each node uses three
     */
    static ZooKeeperEnsemble create(Path jar, Path directory, int basePort) throws IOException {
        List<String> servers = new ArrayList<>();
        for (int i = 0; i < NODES; i++) {
            int port = basePort + PORTS_PER_NODE * i;
            servers.add("server." + (i + 1) + "=127.0.0.1:" + (port + 1) + ":" + (port + 2));
        }
        List<SupervisedProcess> nodes = new ArrayList<>();
        Map<String, Integer> clientPorts = new LinkedHashMap<>();
        for (int i = 0; i < NODES; i++) {
            String name = "zookeeper-" + (i + 1);
            int port = basePort + PORTS_PER_NODE * i;
            clientPorts.put(name, port);
            Path home = Files.createDirectories(directory.resolve(name));
            Path data = Files.createDirectories(home.resolve("data"));
            Files.writeString(data.resolve("myid"), (i + 1) + "\n");
            List<String> settings = new ArrayList<>(List.of(
                    "tickTime=2000",
                    "initLimit=10",
                    "syncLimit=5",
                    "dataDir=" + data,
                    "clientPortAddress=127.0.0.1",
                    "clientPort=" + port,
                    "maxClientCnxns=0",
                    "admin.enableServer=false",
                    "4lw.commands.whitelist=srvr",
                    "autopurge.purgeInterval=1"));
            settings.addAll(servers);
            Path config = Files.writeString(home.resolve("zoo.cfg"), String.join("\n", settings) + "\n");
            // Uses the default JIT and GC, unlike Jvm.command, whose flags suit only short-lived programs.
            List<String> command =
                    List.of(Jvm.JAVA, "-Xms128m", "-Xmx1g", "-cp", jar.toString(), MAIN_CLASS, config.toString());
            nodes.add(SupervisedProcess.of(
                    name, new BackgroundProcess.Spec(command, home, home.resolve("console.log"), Map.of())));
        }
        return new ZooKeeperEnsemble(nodes, clientPorts);
    }

    @Override
    public String description() {
        String version = clientPorts.keySet().stream()
                .map(this::status)
                .flatMap(String::lines)
                .filter(line -> line.startsWith("Zookeeper version: "))
                .findFirst()
                .orElse("version unknown")
                .replaceFirst("^Zookeeper version: ([0-9.]+).*", "$1");
        return "ZooKeeper " + version + " on Java " + Runtime.version().feature()
                + "; its own client; no TLS, no authentication";
    }

    @Override
    public Driver openDriver(Dataset dataset, String transport, List<String> targetNodes) throws IOException {
        return new ZooKeeperDriver(connectString(targetNodes), dataset, this::findLeader);
    }

    /**
     * Returns a factory of simulated application instances. The instance number, which selects the node in other
     * systems, is ignored, because ZooKeeper's client chooses a node at random.
     */
    @Override
    public IntFunction<FleetInstance> instanceFactory() {
        return number -> new ZooKeeperInstance(connectString(nodeNames()));
    }

    private String connectString(List<String> targetNodes) {
        return targetNodes.stream()
                .map(node -> "127.0.0.1:" + clientPorts.get(node))
                .collect(Collectors.joining(","));
    }

    private String findLeader() {
        return runningMembers().stream()
                .map(Member::name)
                .filter(node -> status(node).contains("Mode: leader"))
                .findFirst()
                .orElse("");
    }

    /** Returns the response to the four-letter command {@code srvr}, or an empty string on failure. */
    private String status(String node) {
        try (Socket socket = new Socket()) {
            socket.setSoTimeout(STATUS_TIMEOUT_MS);
            socket.connect(new InetSocketAddress("127.0.0.1", clientPorts.getOrDefault(node, 0)), STATUS_TIMEOUT_MS);
            socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        } catch (IOException e) {
            return "";
        }
    }
}
