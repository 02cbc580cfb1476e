package io.omnirelay.cli.lifecycle;

import io.meshkit.client.CallSettings;
import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One region: its machines and its administrator. */
final class Site {
    /** A primary that has just started polls the other region before its first write, which can take 6 s. */
    private static final Duration CALL_DEADLINE = Duration.ofSeconds(30);

    private final String name;
    private final Operator operator;
    private final Hosts hosts;
    private @Nullable MeshKitClient client;

    Site(String name, Operator operator, Hosts hosts) {
        this.name = name;
        this.operator = operator;
        this.hosts = hosts;
    }

    static Site create(String name, Operator operator, Hosts.Network network, Clocks clocks) {
        return new Site(
                name, operator, new Hosts(operator.directory().resolveSibling("hosts"), network, operator, clocks));
    }

    String name() {
        return name;
    }

    Operator operator() {
        return operator;
    }

    Hosts hosts() {
        return hosts;
    }

    /** Returns the administrator's client, which calls only this region. It is valid until the region stops. */
    MeshKitClient client() {
        if (client == null) {
            client = ClientContext.load(operator.directory()).toBuilder()
                    .followPrimary(false)
                    .settings(CallSettings.DEFAULT.withDeadline(CALL_DEADLINE))
                    .build();
        }
        return client;
    }

    void closeClient() {
        if (client != null) {
            client.close();
            client = null;
        }
    }

    /** Returns the HTTP status with which a node responds to the credential. */
    int statusFor(Identity identity) throws IOException, GeneralSecurityException {
        return identity.get(Clients.WHO_AM_I, operator.members().getFirst(), operator.directory());
    }

    Path saveBackup() {
        Path backup = operator.directory().resolveSibling("region.backup");
        operator.ok("mesh backup save " + backup);
        return backup;
    }

    void stop() throws Exception {
        closeClient();
        hosts.stop();
    }

    /** Recovers the stopped region on empty machines, and starts it. Returns the command's output. */
    String recover(Path source, String options) throws Exception {
        String output = operator.ok(
                "quorum recover --data " + operator.directory() + " --from " + source + " --no-start --yes " + options);
        hosts.install(List.of());
        hosts.start();
        return output;
    }
}
