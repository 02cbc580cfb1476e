package io.meshkit.bench.run.detection;

import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.ServiceCache;
import io.meshkit.process.BackgroundProcess;
import io.meshkit.process.Omnirelay;
import io.meshkit.process.ScratchQuorum;
import io.meshkit.process.SupervisedProcess;
import io.meshkit.v1.ServiceEndpoint;
import io.omnirelay.transport.internal.formats.JsonWriter;
import io.omnirelay.transport.internal.formats.Mapping;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The registry with its defaults. {@code mesh agent} runs the checks, and the caller uses a {@link ServiceCache}. */
public final class MeshKitDiscovery implements DiscoverySystem {
    private static final Duration DEFAULT_CHECK_INTERVAL = Duration.ofSeconds(2);
    /** A third of the default TTL of an agent's leases. */
    private static final Duration DEFAULT_RENEWAL_INTERVAL = Duration.ofSeconds(5);

    /** The launcher gives the agents the JVM flags that they have in production. */
    private final Omnirelay launcher = Omnirelay.launcherIn(Path.of(System.getProperty("omnirelay.home", ".")));

    private final Path directory;
    private final int basePort;
    private final ScratchQuorum quorum;
    private @Nullable MeshKitClient client;
    private @Nullable ServiceCache cache;

    public MeshKitDiscovery(Path directory, int basePort) throws IOException {
        this.directory = directory;
        this.basePort = basePort;
        this.quorum = ScratchQuorum.temporary(directory, Omnirelay.ofThisInstallation());
    }

    @Override
    public void start() throws IOException, InterruptedException {
        quorum.up("--base-port=" + basePort);
        client = ClientContext.load(quorum.clientConfigFile()).toBuilder().build();
        cache = ServiceCache.of(client);
        // Connects now, before the agents and services start and keep the machine busy.
        var unused = callableIds();
    }

    @Override
    public SupervisedProcess agent(String name, List<HttpService> services) throws IOException {
        List<Mapping> definitions =
                services.stream().map(MeshKitDiscovery::definition).toList();
        Path file = Files.writeString(
                directory.resolve(name + ".yaml"), JsonWriter.compact(Mapping.of("services", definitions)));
        return new SupervisedProcess(name, directory.resolve(name + ".log")) {
            @Override
            protected BackgroundProcess launch() throws IOException {
                return launcher.start(
                        console(), "mesh", "agent", "--context=" + quorum.clientConfigFile(), "-f", file.toString());
            }
        };
    }

    private static Mapping definition(HttpService service) {
        Mapping endpoint = Mapping.of("transport", "http").with("address", "127.0.0.1:" + service.port());
        return Mapping.of("id", service.id())
                .with("role", HttpService.NAME)
                .with("endpoints", List.of(endpoint))
                .with("checks", List.of(service.checkUrl()));
    }

    @Override
    public Set<String> callableIds() {
        return Objects.requireNonNull(cache, "not started").get(HttpService.NAME).endpoints().stream()
                .map(ServiceEndpoint::getPeerId)
                .collect(Collectors.toSet());
    }

    @Override
    public Duration period(InstanceFault fault) {
        return fault.affectsAgent() ? DEFAULT_RENEWAL_INTERVAL : DEFAULT_CHECK_INTERVAL;
    }

    @Override
    public boolean detectsHostsIndependently() {
        return true;
    }

    @Override
    public void close() {
        try (quorum) {
            if (cache != null) {
                cache.close();
            }
            if (client != null) {
                client.close();
            }
        }
    }
}
