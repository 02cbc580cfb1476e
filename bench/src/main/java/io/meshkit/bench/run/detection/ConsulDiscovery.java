package io.meshkit.bench.run.detection;

import io.meshkit.bench.systems.ConsulCluster;
import io.meshkit.bench.systems.ConsulConnection;
import io.meshkit.process.NodeGroup;
import io.meshkit.process.SupervisedProcess;
import io.omnirelay.transport.internal.formats.Mapping;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * Consul with its defaults. Client agents run the checks, and the caller repeats a blocking query for the passing
 * instances at a client agent of its own.
 */
public final class ConsulDiscovery implements DiscoverySystem {
    private static final Duration GOSSIP_PROBE_INTERVAL = Duration.ofSeconds(1);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);
    private static final int SERVER_PORTS = 10;

    private final ConsulCluster cluster;
    private final Duration checkInterval;
    private final NodeGroup callerAgent;
    private final Thread caller;
    private int lastAgentPort;
    private volatile Set<String> passingIds = Set.of();

    public ConsulDiscovery(Path directory, int basePort, Duration checkInterval) throws IOException {
        int callerPort = basePort + SERVER_PORTS;
        this.cluster = ConsulCluster.create(directory, basePort);
        this.checkInterval = checkInterval;
        this.callerAgent = new NodeGroup(List.of(cluster.clientAgent("caller", callerPort, List.of())));
        this.caller = Thread.ofVirtual().unstarted(() -> watch(callerPort));
        this.lastAgentPort = callerPort;
    }

    @Override
    public void start() throws IOException {
        cluster.start();
        callerAgent.start();
        caller.start();
    }

    private void watch(int port) {
        try (ConsulConnection connection = new ConsulConnection(List.of(port))) {
            while (true) {
                try {
                    connection.watchPassing(HttpService.NAME, false, ids -> passingIds = ids);
                } catch (IOException e) {
                    // Queries fail until the servers have elected a leader.
                    Thread.sleep(RETRY_PAUSE);
                }
            }
        } catch (InterruptedException e) {
            // The benchmark has ended.
        }
    }

    @Override
    public SupervisedProcess agent(String name, List<HttpService> services) throws IOException {
        lastAgentPort += ConsulCluster.PORTS_PER_AGENT;
        return cluster.clientAgent(
                name, lastAgentPort, services.stream().map(this::definition).toList());
    }

    private Mapping definition(HttpService service) {
        Mapping check = Mapping.of("http", service.checkUrl()).with("interval", checkInterval.toMillis() + "ms");
        return Mapping.of("id", service.id())
                .with("name", HttpService.NAME)
                .with("port", service.port())
                .with("check", check);
    }

    @Override
    public Set<String> callableIds() {
        return passingIds;
    }

    @Override
    public Duration period(InstanceFault fault) {
        return fault.affectsAgent() ? GOSSIP_PROBE_INTERVAL : checkInterval;
    }

    /** Gossip needs other members to confirm a suspicion, so it is slower when many of them die together. */
    @Override
    public boolean detectsHostsIndependently() {
        return false;
    }

    @Override
    public void close() throws InterruptedException {
        try (cluster;
                callerAgent) {
            caller.interrupt();
        }
    }
}
