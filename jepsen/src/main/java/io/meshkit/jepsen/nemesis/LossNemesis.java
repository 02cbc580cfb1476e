package io.meshkit.jepsen.nemesis;

import io.meshkit.jepsen.net.Link;
import io.meshkit.jepsen.os.Capability;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * A nemesis (fault injector) that drops a random percentage of the packets between all nodes of a test cluster. The
 * evidence that the fault took effect is the packet filter's count of dropped packets.
 */
record LossNemesis(int percent) implements Nemesis {
    static final int PERCENT_DEFAULT = 20;

    LossNemesis {
        if (percent < 1 || percent > 99) {
            throw new IllegalArgumentException("loss must be 1 to 99 percent: " + percent);
        }
    }

    @Override
    public String name() {
        return percent == PERCENT_DEFAULT ? "loss" : "loss:" + percent;
    }

    @Override
    public Set<Capability> requiredCapabilities() {
        return Set.of(Capability.VETH, Capability.NFTABLES, Capability.NUMGEN);
    }

    @Override
    public Injection inject(FaultContext context) throws IOException {
        List<String> ids = context.cluster().ids();
        Set<Link> links = new TreeSet<>();
        for (String from : ids) {
            ids.stream().filter(to -> !to.equals(from)).forEach(to -> links.add(new Link(from, to)));
        }
        long lostBefore = context.network().lostPacketCount();
        context.network().setPacketLoss(links, percent);
        // The lambda runs when the fault is healed.
        return new Injection(percent + " % between all nodes", () -> {
            long lostPackets = context.network().lostPacketCount() - lostBefore;
            // An empty set of links ends the packet loss.
            context.network().setPacketLoss(Set.of(), percent);
            return Evidence.of("packets lost", lostPackets);
        });
    }
}
