package io.meshkit.jepsen.nemesis;

import com.google.gson.JsonObject;
import io.meshkit.jepsen.history.JsonObjects;
import io.meshkit.jepsen.os.Capability;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/**
 * A nemesis (fault injector) after which the existing connections carry nothing, while new ones work. That happens when
 * a firewall forgets them, or when the host behind a load balancer dies. The evidence is the count of dropped packets.
 */
final class SilenceNemesis implements Nemesis {
    private final boolean includesMembers;
    private long droppedBefore;

    /** @param includesMembers whether the connections between the members are affected, besides those of the clients */
    SilenceNemesis(boolean includesMembers) {
        this.includesMembers = includesMembers;
    }

    @Override
    public String name() {
        return includesMembers ? "silence:all" : "silence";
    }

    @Override
    public Set<Capability> requiredCapabilities() {
        return Set.of(Capability.VETH, Capability.NFTABLES);
    }

    @Override
    public Injection inject(FaultContext context) throws IOException {
        context.network().silenceConnections(includesMembers ? context.cluster().ids() : List.of());
        // The availability checker allows for the time in which the clients notice.
        JsonObject historyValue = JsonObjects.of("silenced", System.nanoTime());
        return new Injection(includesMembers ? "all connections" : "the clients' connections", historyValue, () -> {
            long dropped = context.network().endSilence() - droppedBefore;
            droppedBefore += dropped;
            return Evidence.of("packets dropped", dropped);
        });
    }
}
