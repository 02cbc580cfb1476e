package io.meshkit.server.node;

import io.meshkit.server.leader.leases.Lessor;
import io.meshkit.server.runtime.lifecycle.BackgroundLoop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the lease RPCs, and starts the thread that expires leases while this node is the leader. */
final class LeaseFeature {
    private static final Logger LOG = LoggerFactory.getLogger(LeaseFeature.class);

    private LeaseFeature() {}

    static void register(FeatureContext context) {
        Lessor lessor = context.clientState.lessor();
        context.node.shutdownStack().add("lessor", new BackgroundLoop("lessor", () -> tick(lessor)).start());
        context.leases.addTo(context.rpcs);
    }

    private static void tick(Lessor lessor) throws InterruptedException {
        Thread.sleep(Lessor.TICK_MS);
        try {
            lessor.tick();
        } catch (RuntimeException e) {
            LOG.error(
                    "Lease processing failed; will retry. Leases may expire late meanwhile, so dead peers"
                            + " may stay registered. If this repeats, restart this node",
                    e);
        }
    }
}
