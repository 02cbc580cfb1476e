package io.meshkit.testkit;

import io.meshkit.client.CallSettings;
import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.ConfigFormat;
import io.meshkit.v1.ConfigText;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerEndpoint;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory registry for tests, with the validation, access control and transports of a real one. Applications
 * connect to it with {@link #clientYaml()}, as they would to a quorum.
 *
 * <p>It runs on loopback in a separate process, which exits at the latest with this JVM. Thread-safe; commands are
 * executed one at a time.
 */
public final class TestRegistry implements AutoCloseable {
    /** The deadline for calls, which is generous because test machines are often overloaded. */
    private static final Duration DEADLINE = Duration.ofMinutes(1);

    private final Path directory;
    private final ServerProcess process;
    private @Nullable MeshKitClient client;

    private TestRegistry(Path directory, ServerProcess process) {
        this.directory = directory;
        this.process = process;
    }

    /**
     * Starts an empty registry, and waits until it serves.
     *
     * @throws IllegalStateException if it cannot start; the message says what to do
     */
    public static TestRegistry start() {
        try {
            // A temporary directory is private to its owner, which matters because it holds an administrator's token.
            Path directory = Files.createTempDirectory("meshkit-registry-");
            try {
                return new TestRegistry(directory, ServerProcess.start(directory));
            } catch (IOException e) {
                try {
                    ServerFiles.delete(directory);
                } catch (IOException deleteFailure) {
                    e.addSuppressed(deleteFailure);
                }
                throw e;
            }
        } catch (IOException e) {
            throw new IllegalStateException("The test registry cannot start: " + e.getMessage(), e);
        }
    }

    /** Returns a shared client with administrator rights. Do not close it; the registry does. */
    public synchronized MeshKitClient client() {
        if (client == null) {
            client = newClient();
        }
        return client;
    }

    /** Creates a client with administrator rights and a one-minute deadline. The caller must close it. */
    public MeshKitClient newClient() {
        return context().toBuilder()
                .settings(CallSettings.DEFAULT.withDeadline(DEADLINE))
                .build();
    }

    /** Returns the registry's endpoints and the administrator's credential. */
    public ClientContext context() {
        return ClientContext.load(clientYaml());
    }

    /** Returns the path of a client.yaml file with the same settings as {@link #context()}. */
    public Path clientYaml() {
        return directory.resolve("client.yaml");
    }

    /** Creates or replaces a config document in YAML. */
    public void putConfig(String name, String yaml) {
        putConfig(name, ConfigFormat.CONFIG_FORMAT_YAML, yaml);
    }

    /** Creates or replaces a config document. */
    public void putConfig(String name, ConfigFormat format, String content) {
        ConfigText text =
                ConfigText.newBuilder().setFormat(format).setContent(content).build();
        client().config().put(name, text);
    }

    /**
     * Registers an instance of a service, such as a mock server. It has no lease, so it stays until it is deregistered.
     *
     * @param uri the instance's scheme, host and port, as in {@code http://localhost:8081}
     * @return the id of its peer
     */
    public String registerInstance(String service, URI uri) {
        if (uri.getScheme() == null || uri.getHost() == null || uri.getPort() < 0) {
            throw new IllegalArgumentException(
                    "an instance needs a scheme, a host and a port, as in http://localhost:8081, but got " + uri);
        }
        Peer peer = Peer.newBuilder()
                .setId("instance-" + UUID.randomUUID())
                .setRole(service)
                .addEndpoints(PeerEndpoint.newBuilder()
                        .setTransport(uri.getScheme())
                        .setAddress(uri.getHost() + ":" + uri.getPort()))
                .build();
        client().peers().register(peer);
        return peer.getId();
    }

    /**
     * Resets the registry to empty, apart from the administrator. Clients stay connected; their watches and leases
     * behave as if every record had been deleted.
     */
    public void reset() {
        process.send("reset");
    }

    /**
     * Advances the registry's clock as if no keep-alive had been sent meanwhile, and expires whatever is then due.
     *
     * <p>Only the registry's clock advances. A client learns of a lost lease at its next keep-alive, and until then two
     * clients can believe that they hold one lock. Wait for the loss before you assert.
     *
     * @param time the amount, with millisecond precision
     */
    public void advance(Duration time) {
        if (time.isNegative()) {
            throw new IllegalArgumentException("cannot advance time by a negative duration: " + time);
        }
        process.send("advance " + time.toMillis());
    }

    /** Stops serving: connections break, and new ones are refused. The registry keeps its data. */
    public void stop() {
        process.send("stop");
    }

    /** Restarts the registry at the same addresses after {@link #stop()}. */
    public void startAgain() {
        process.send("start");
    }

    /** Shuts down the registry and its shared client. */
    @Override
    public synchronized void close() {
        if (client != null) {
            client.close();
            client = null;
        }
        process.close();
    }
}
