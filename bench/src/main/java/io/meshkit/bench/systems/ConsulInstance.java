package io.meshkit.bench.systems;

import io.omnirelay.transport.internal.formats.JsonWriter;
import io.omnirelay.transport.internal.formats.Mapping;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A simulated application instance for the fleet benchmark that uses Consul. It registers a service with a TTL check at
 * a server's own agent, because one machine cannot run a client agent for each instance. It needs a second connection
 * for its blocking query, because Consul speaks only HTTP/1.1 without TLS.
 */
final class ConsulInstance implements Instance {
    private final ConsulConnection calls;
    private final ConsulConnection queries;

    /** Creates an instance that uses the first of these servers that is running. */
    ConsulInstance(List<Integer> ports) {
        this.calls = new ConsulConnection(ports);
        this.queries = new ConsulConnection(ports);
    }

    @Override
    public Lease register(String service, String id) throws IOException {
        // One minute is the shortest time after which Consul removes a service, and the closest to our grace period.
        Mapping check = Mapping.of("TTL", TTL.toSeconds() + "s")
                .with("Status", "passing")
                .with("DeregisterCriticalServiceAfter", "1m");
        String definition = JsonWriter.compact(Mapping.of("ID", id)
                .with("Name", service)
                .with("Address", "192.0.2.1")
                .with("Port", 8443)
                .with("Meta", Mapping.of("region", "eu").with("zone", "eu-1a"))
                .with("Check", check));
        AtomicInteger agentPort = new AtomicInteger(registerAtAgent(definition));
        return () -> {
            if (calls.connect() == agentPort.get()) {
                return passCheck(id);
            }
            // Only the agent that has died knew the check.
            agentPort.set(registerAtAgent(definition));
            return true;
        };
    }

    /** Returns the port of the agent that has accepted the service. */
    private int registerAtAgent(String definition) throws IOException {
        int port = calls.connect();
        calls.call("PUT", "/v1/agent/service/register", definition);
        return port;
    }

    private boolean passCheck(String id) throws IOException {
        try {
            calls.call("PUT", "/v1/agent/check/pass/service:" + id, "");
            return true;
        } catch (ConsulConnection.StatusException e) {
            // Consul 1.7 reports an unknown check with the status 500.
            if (e.status == 404 || String.valueOf(e.getMessage()).contains("does not have associated TTL")) {
                return false;
            }
            throw e;
        }
    }

    @Override
    public void watch(String service, Consumer<String> onChange) throws IOException {
        Set<String> known = new HashSet<>();
        // The query is stale, because the other systems' watches are also served by the connected node.
        queries.watchPassing(service, true, passing -> {
            Stream.concat(known.stream(), passing.stream())
                    .filter(id -> known.contains(id) != passing.contains(id))
                    .forEach(onChange);
            known.clear();
            known.addAll(passing);
        });
    }

    @Override
    public void close() {
        calls.close();
        queries.close();
    }
}
