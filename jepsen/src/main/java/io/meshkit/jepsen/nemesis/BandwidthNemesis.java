package io.meshkit.jepsen.nemesis;

import io.meshkit.jepsen.os.Capability;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/** A nemesis (fault injector) that limits what each node can send. The evidence is how often packets had to wait. */
record BandwidthNemesis() implements Nemesis {
    private static final int KILOBITS = 1_500;

    @Override
    public String name() {
        return "bandwidth";
    }

    @Override
    public Set<Capability> requiredCapabilities() {
        return Set.of(Capability.VETH, Capability.TBF);
    }

    @Override
    public Injection inject(FaultContext context) throws IOException {
        List<String> nodes = context.cluster().ids();
        for (String node : nodes) {
            context.network().limitBandwidth(node, KILOBITS);
        }
        return new Injection(KILOBITS + " kbit/s from each node", () -> {
            long waits = 0;
            for (String node : nodes) {
                waits += context.network().endBandwidthLimit(node);
            }
            return Evidence.of("packets delayed", waits);
        });
    }
}
