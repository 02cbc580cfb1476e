package io.meshkit.jepsen.nemesis;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.meshkit.jepsen.net.Link;
import io.meshkit.jepsen.net.Partition;
import io.meshkit.jepsen.os.Capability;
import java.io.IOException;
import java.util.Set;
import java.util.SortedSet;
import java.util.stream.Collectors;

/**
 * Injects a network partition of the given shape between the nodes of a test cluster. The evidence that the fault took
 * effect is the packet filter's count of dropped packets.
 */
record PartitionNemesis(Partition shape) implements Nemesis {
    @Override
    public String name() {
        return "partition:" + shape.id();
    }

    @Override
    public Set<Capability> requiredCapabilities() {
        return Set.of(Capability.VETH, Capability.NFTABLES);
    }

    @Override
    public Injection inject(FaultContext context) throws IOException {
        SortedSet<Link> links =
                shape.linksToCut(context.cluster().ids(), context.cluster().leader(), context.random());
        long droppedBefore = context.network().blockedPacketCount();
        context.network().block(links);
        return new Injection(links.stream().map(Link::toString).collect(Collectors.joining(" ")), toJson(links), () -> {
            long dropped = context.network().blockedPacketCount() - droppedBefore;
            // Blocking an empty set replaces the previous one, and so heals the partition.
            context.network().block(Set.of());
            return Evidence.of("packets dropped", dropped);
        });
    }

    /** Maps each node to the nodes that its packets cannot reach. */
    private static JsonObject toJson(SortedSet<Link> links) {
        JsonObject value = new JsonObject();
        for (Link link : links) {
            if (!value.has(link.from())) {
                value.add(link.from(), new JsonArray());
            }
            value.getAsJsonArray(link.from()).add(link.to());
        }
        return value;
    }
}
