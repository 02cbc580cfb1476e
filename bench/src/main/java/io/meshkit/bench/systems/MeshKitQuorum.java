package io.meshkit.bench.systems;

import io.meshkit.client.CallSettings;
import io.meshkit.client.ClientContext;
import io.meshkit.client.Endpoint;
import io.meshkit.client.MeshKitClientBuilder;
import io.meshkit.process.BackgroundProcess;
import io.meshkit.process.Omnirelay;
import io.meshkit.process.ScratchQuorum;
import io.meshkit.process.SupervisedProcess;
import io.netty.handler.ssl.SslContext;
import io.omnirelay.transport.TlsMaterial;
import io.omnirelay.transport.tls.TlsContexts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;

/**
 * A local cluster of registry nodes for the benchmark, with TLS and authorization enabled.
 *
 * <p>{@code omnirelay quorum up} creates and starts it once. This class records the nodes' command lines, stops them,
 * and then runs them as its own child processes, so that measured start and failover times do not include the CLI.
 */
final class MeshKitQuorum extends SystemUnderTest {
    private static final CallSettings SETTINGS = CallSettings.DEFAULT.withDeadline(Duration.ofSeconds(10));

    private final ClientContext context;
    private final SystemKind kind;

    private MeshKitQuorum(ClientContext context, List<SupervisedProcess> nodes, SystemKind kind) {
        super(nodes);
        this.context = context;
        this.kind = kind;
    }

    /**
     * Creates the cluster and leaves it stopped.
     *
     * @param basePort passed to {@code omnirelay quorum up}
     */
    static MeshKitQuorum create(Path directory, int basePort, SystemKind kind)
            throws IOException, InterruptedException {
        boolean raftLinks = kind != SystemKind.MESHKIT_NO_LINKS;
        Omnirelay omnirelay = Omnirelay.ofThisInstallation()
                .with("OMNIRELAY_NATIVE", kind == SystemKind.MESHKIT_NATIVE ? "all" : "off");
        try (ScratchQuorum quorum = ScratchQuorum.inDirectory(directory, omnirelay)) {
            quorum.up("--base-port=" + basePort);
            ClientContext context = ClientContext.load(quorum.clientConfigFile());
            List<SupervisedProcess> nodes = new ArrayList<>();
            for (Endpoint endpoint : context.endpoints()) {
                Path nodeDirectory = quorum.dataDirectory().resolve(endpoint.node());
                long pid = Long.parseLong(
                        Files.readString(nodeDirectory.resolve("pid")).strip());
                Path console = directory.resolve(endpoint.node() + ".console.log");
                nodes.add(SupervisedProcess.of(
                        endpoint.node(),
                        new BackgroundProcess.Spec(commandLine(pid, raftLinks), nodeDirectory, console, Map.of())));
            }
            quorum.down();
            return new MeshKitQuorum(context, nodes, kind);
        }
    }

    /** Returns a node's command line, changed so that it restarts from its existing data. */
    private static List<String> commandLine(long pid, boolean raftLinks) throws IOException {
        List<String> command = new ArrayList<>();
        for (String argument : Files.readString(Path.of("/proc", Long.toString(pid), "cmdline"), StandardCharsets.UTF_8)
                .split("\0")) {
            command.add(argument.equals("node.initial-state=new") ? "node.initial-state=existing" : argument);
        }
        command.addAll(List.of("--set", "raft.links=" + raftLinks));
        return command;
    }

    @Override
    public String description() {
        return "MeshKit Registry "
                + (kind == SystemKind.MESHKIT_NATIVE
                        ? "as a native binary"
                        : "on Java " + Runtime.version().feature())
                + "; its SDK; TLS, client certificate, authorization"
                + (kind == SystemKind.MESHKIT_NO_LINKS ? "; no Raft links" : "");
    }

    @Override
    public Driver openDriver(Dataset dataset, String transport, List<String> targetNodes) throws IOException {
        CallSettings settings = targetNodes.size() == 1 ? SETTINGS.withNode(targetNodes.getFirst()) : SETTINGS;
        MeshKitClientBuilder builder = MeshKitDriver.clientBuilder(context, settings);
        if (!transport.isEmpty()) {
            ClientTransport choice = ClientTransport.parse(transport);
            builder.transport(choice.mode()).sessions(!choice.plain());
        }
        return new MeshKitDriver(builder.build(), settings, dataset);
    }

    /** Returns a factory of simulated application instances, each with its own connection, by instance number. */
    @Override
    public IntFunction<FleetInstance> instanceFactory() throws IOException {
        SslContext tls = TlsContexts.client(TlsMaterial.fromFiles(context.certificate(), context.key(), context.ca()));
        List<InetSocketAddress> addresses = context.endpoints().stream()
                .map(endpoint -> new InetSocketAddress(endpoint.host(), endpoint.grpcPort()))
                .toList();
        GrpcConnector nodes = new GrpcConnector(addresses, tls);
        return number -> new MeshKitInstance(new GrpcConnection(nodes, number));
    }
}
