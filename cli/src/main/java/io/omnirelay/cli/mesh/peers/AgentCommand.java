package io.omnirelay.cli.mesh.peers;

import io.meshkit.api.RegistryException;
import io.omnirelay.agent.consul.ConsulApi;
import io.omnirelay.agent.consul.ConsulSettings;
import io.omnirelay.agent.supervise.EventLog;
import io.omnirelay.agent.supervise.ServiceAgent;
import io.omnirelay.agent.supervise.Signals;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.mesh.MeshCommand;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh agent}: a long-running sidecar, similar to a Consul agent. It runs the health checks of the
 * services listed in a file, and keeps the healthy ones registered as peers (service instances) for discovery. It
 * can also serve Consul's HTTP API, through which applications register and discover services.
 */
@Command(
        name = "agent",
        description = "Keeps the services of a file registered as peers while they are healthy.",
        footer = {
            "",
            "With --consul-api, Consul's clients can register and discover services; see docs/guides/consul.md.",
            "The agent runs until SIGTERM or Ctrl-C, and reloads the file when it changes. Example:",
            "  services:",
            "    - role: postgres",
            "      endpoints: [{transport: tcp, address: \"10.0.0.7:5432\"}]",
            "      checks: [\"command:pg_isready -q\"]"
        })
@IgnoredOptions({"--consistency", "--json", "--output"})
@SuppressWarnings("NullAway.Init") // Set by picocli.
public final class AgentCommand implements Callable<Integer> {

    @ParentCommand
    MeshCommand mesh;

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "YAML or JSON file with the services and their checks.")
    @Nullable
    Path file;

    @Mixin
    ConsulOptions consul;

    @Mixin
    DrainFlag drain;

    @Option(
            names = "--keep-registered",
            description = "When stopping, leave the peers in discovery until their leases expire, so that the agent"
                    + " can be restarted without a gap.")
    boolean keepRegistered;

    @Override
    public Integer call() throws InterruptedException {
        Duration drainTime = drain.time();
        ConsulSettings settings = consul.settings(mesh.streams().environment());
        if (file == null && settings == null) {
            throw RegistryException.invalid(
                    "the agent requires --file or --consul-api", "Pass --file FILE, --consul-api HOST:PORT, or both.");
        }
        EventLog log = new EventLog(mesh.streams());
        try (Session session = mesh.sessionWithoutCheck();
                ServiceAgent agent = new ServiceAgent(session.client(), file, log);
                Signals _ = new Signals(agent::signal);
                ConsulApi api = settings == null ? null : ConsulApi.start(session.client(), settings, log)) {
            agent.run();
            if (!keepRegistered) {
                // Take the peers out of discovery, and give clients the drain time to notice.
                agent.deregisterAll(
                        drainTime, api == null ? CompletableFuture.completedFuture(null) : api.withdrawAll(drainTime));
            }
        }
        return 0;
    }
}
