package io.meshkit.bench.systems;

import io.omnirelay.transport.internal.formats.JsonTrees;
import io.omnirelay.transport.internal.formats.JsonWriter;
import io.omnirelay.transport.internal.formats.Mapping;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A simulated application instance for the fleet benchmark that uses Consul. One machine cannot run a client agent for
 * each instance, so the instance writes its node, service and check to the catalog as its agent would, and renews a
 * session as its lease. TTL checks at the servers' own agents would be unfair to Consul, because an agent writes its
 * services to the catalog one at a time and blocks renewals meanwhile.
 *
 * <p>The blocking query needs a second connection, because Consul speaks only HTTP/1.1 without TLS.
 */
final class ConsulInstance implements FleetInstance {
    private final ConsulConnection calls;
    private final ConsulConnection queries;

    /** Creates an instance that uses the first of these servers that is running. */
    ConsulInstance(List<Integer> ports) {
        this.calls = new ConsulConnection(ports);
        this.queries = new ConsulConnection(ports);
    }

    @Override
    public Lease register(String service, String id) throws IOException {
        Mapping endpoint = Mapping.of("ID", id)
                .with("Service", service)
                .with("Port", 8443)
                .with("Meta", Mapping.of("region", "eu").with("zone", "eu-1a"));
        Mapping registration = Mapping.of("Node", id)
                .with("Address", "192.0.2.1")
                .with("Service", endpoint)
                .with("Check", Mapping.of("Name", "alive").with("ServiceID", id).with("Status", "passing"));
        calls.call("PUT", "/v1/catalog/register", JsonWriter.compact(registration));
        // By default, a session depends on the gossip check, which a node without an agent does not have.
        Mapping session = Mapping.of("Node", id)
                .with("TTL", TTL.toSeconds() + "s")
                .with("Checks", List.of())
                .with("NodeChecks", List.of());
        String sessionId = JsonTrees.parse(calls.call("PUT", "/v1/session/create", JsonWriter.compact(session)))
                .getAsJsonObject()
                .get("ID")
                .getAsString();
        return () -> renew(sessionId);
    }

    private boolean renew(String sessionId) throws IOException {
        try {
            calls.call("PUT", "/v1/session/renew/" + sessionId, "");
            return true;
        } catch (ConsulConnection.StatusException e) {
            if (e.status == 404) {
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
