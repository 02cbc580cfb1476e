package io.omnirelay.agent.consul;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One instance of a service in Consul's data model: the host that runs it, its description, and its checks.
 *
 * @param gaps why its health could change without the old Consul agent of its host
 */
record CatalogInstance(Node node, Service service, List<Check> checks, Origin origin, List<String> gaps) {
    static final String PASSING = "passing";
    static final String WARNING = "warning";
    static final String CRITICAL = "critical";
    static final String TTL_EXPIRED = "TTL expired";

    private static final int OBJECT_BYTES = 64;
    /** A character takes up to two bytes in the instance, and again in each copy that an answer needs. */
    private static final int CHAR_BYTES = 8;

    /** Who decides about the health of an instance. */
    enum Origin {
        /** The agent of its host. */
        AGENT,
        /** The old Consul agent of its host, whose results our agent copies. */
        ATTACHED_AGENT,
        /** A peer that was not registered through the Consul API. */
        PEER
    }

    CatalogInstance(Node node, Service service, List<Check> checks) {
        this(node, service, checks, Origin.AGENT, List.of());
    }

    /** A host. Consul calls it a node, which has nothing to do with the nodes of the registry. */
    record Node(String name, String address, Map<String, String> meta) {}

    /**
     * What an application has registered.
     *
     * @param id unique on its node
     * @param address empty if the instance has the address of its node
     * @param extras the fields that are only stored and returned, such as {@code SocketPath}
     */
    record Service(
            String id,
            String name,
            List<String> tags,
            String address,
            int port,
            Map<String, String> meta,
            Weights weights,
            boolean enableTagOverride,
            JsonObject taggedAddresses,
            JsonObject extras) {}

    /** An instance's share of the calls while its checks pass, and while one of them has a warning. */
    record Weights(int passing, int warning) {
        static final Weights DEFAULT = new Weights(1, 1);
    }

    /** The state of a health check. A check of the node applies to all of the node's instances. */
    record Check(String id, String name, String type, String notes, String status, String output, boolean ofNode) {
        boolean isMaintenance() {
            return id.equals(CheckDefinition.NODE_MAINTENANCE) || id.startsWith(CheckDefinition.maintenanceId(""));
        }

        boolean isTtl() {
            return type.equals("ttl");
        }

        boolean hasExpired() {
            return isTtl() && status.equals(CRITICAL) && output.startsWith(TTL_EXPIRED);
        }

        Check with(String newStatus, String newOutput) {
            return new Check(id, name, type, notes, newStatus, newOutput, ofNode);
        }
    }

    /** Returns a name that identifies the instance in the whole catalog. */
    String key() {
        return node.name() + "/" + service.id();
    }

    /** Estimates the heap that is needed to serve the instance. */
    long heapBytes() {
        long bytes = heapBytes(List.of(node.name(), node.address(), service.id(), service.name(), service.address()))
                + heapBytes(service.tags())
                + heapBytes(service.taggedAddresses())
                + heapBytes(service.extras())
                + heapBytes(gaps);
        for (Map<String, String> meta : List.of(node.meta(), service.meta())) {
            bytes += heapBytes(meta.keySet()) + heapBytes(meta.values());
        }
        for (Check check : checks) {
            bytes += heapBytes(
                    List.of(check.id(), check.name(), check.type(), check.notes(), check.status(), check.output()));
        }
        return bytes;
    }

    private static long heapBytes(Collection<String> texts) {
        return texts.stream()
                .mapToLong(text -> OBJECT_BYTES + (long) CHAR_BYTES * text.length())
                .sum();
    }

    private static long heapBytes(JsonElement json) {
        return OBJECT_BYTES
                + switch (json) {
                    case JsonObject object ->
                        heapBytes(object.keySet())
                                + object.asMap().values().stream()
                                        .mapToLong(value -> heapBytes(value))
                                        .sum();
                    case JsonArray array ->
                        array.asList().stream()
                                .mapToLong(value -> heapBytes(value))
                                .sum();
                    default -> heapBytes(List.of(json.toString()));
                };
    }

    /** Returns the address at which the instance is called. */
    String address() {
        return service.address().isEmpty() ? node.address() : service.address();
    }

    boolean hasTag(String tag) {
        return service.tags().stream().anyMatch(tag::equalsIgnoreCase);
    }

    /** Returns the worst status of the checks. */
    String status() {
        return firstCritical().isPresent() ? CRITICAL : isPassing() ? PASSING : WARNING;
    }

    CatalogInstance withChecks(Stream<Check> others) {
        return new CatalogInstance(node, service, others.toList(), origin, gaps);
    }

    boolean isPassing() {
        return checks.stream().allMatch(check -> check.status().equals(PASSING));
    }

    Optional<Check> firstCritical() {
        return checks.stream().filter(check -> check.status().equals(CRITICAL)).findFirst();
    }

    boolean hasCheck(String id) {
        return checks.stream().anyMatch(check -> check.id().equals(id));
    }
}
