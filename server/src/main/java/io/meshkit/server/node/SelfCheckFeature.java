package io.meshkit.server.node;

import com.codahale.metrics.Gauge;
import io.meshkit.server.observe.TlsControl;
import io.meshkit.server.observe.experiments.ExperimentGate;
import io.meshkit.server.observe.experiments.ExperimentWatch;
import io.meshkit.server.observe.experiments.ExpiredCertificate;
import io.meshkit.server.observe.experiments.SteadyState;
import io.meshkit.server.observe.probes.NodeProbes;
import io.meshkit.server.observe.probes.ProbeRpcHandlers;
import io.meshkit.server.observe.probes.ProbeStreams;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.config.ConfigException;
import io.meshkit.v1.ExperimentFault;
import java.util.Map;

/**
 * Wires a node's self-checks when it starts: the periodic health probes with their RPCs, and the chaos experiments, in
 * which an operator injects a fault such as a restart. {@link SteadyState} checks that the quorum is healthy enough for
 * an experiment.
 *
 * <p>The RPCs are registered at once. The probes and experiments start in an {@code afterOpening} step, which runs once
 * the node's ports are open, and which receives the fault that makes those ports present an expired certificate.
 */
final class SelfCheckFeature {
    private SelfCheckFeature() {}

    static void register(FeatureContext featureContext) {
        NodeContext node = featureContext.node;
        SteadyState steadyState =
                new SteadyState(featureContext.replica, featureContext.nodeServices.status(), featureContext.calls);
        new ExperimentGate(steadyState).addTo(featureContext.rpcs);
        new ProbeRpcHandlers(node.probes()).addTo(featureContext.rpcs);
        ProbeStreams streams = new ProbeStreams(node.probes(), featureContext.clientState.access());
        featureContext.addStreams("streams of probes", streams.bindService(), streams);
        featureContext.afterOpening.add(expiredCertificateFault -> {
            startProbes(node, featureContext.nodeServices);
            startExperiments(featureContext, steadyState, expiredCertificateFault);
        });
    }

    /**
     * Schedules the probes.
     *
     * @throws ConfigException if the probe configuration file is invalid
     */
    private static void startProbes(NodeContext node, NodeServices nodeServices) throws ConfigException {
        NodeProbes probes = new NodeProbes(
                nodeServices.replica(),
                nodeServices.barrier(),
                nodeServices.proposals(),
                nodeServices.log().disk(),
                () -> TlsControl.certificatesInUse(node.certificates().status()),
                node.clock());
        node.shutdownStack()
                .add("probes", node.probes())
                .configure(probes.plan(node.config().probes()));
        new ProbeRpcHandlers(node.probes()).observe(node.metrics());
    }

    private static void startExperiments(
            FeatureContext featureContext, SteadyState steadyState, ExpiredCertificate expiredCertificateFault) {
        NodeContext node = featureContext.node;
        node.metrics().register("meshkit_experiment_active", (Gauge<Number>)
                () -> node.activeFault().isActive() ? 1 : 0);
        Map<ExperimentFault, ExperimentWatch.Action> actions = Map.of(
                ExperimentFault.EXPERIMENT_FAULT_CERTIFICATE,
                expiredCertificateFault,
                ExperimentFault.EXPERIMENT_FAULT_TRANSFER,
                () -> transferLeadership(featureContext.nodeServices),
                ExperimentFault.EXPERIMENT_FAULT_RESTART,
                () -> {
                    featureContext.fatalHandler.restartOnPurpose();
                    return true;
                });
        node.shutdownStack()
                .add(
                        "experiments",
                        featureContext
                                .clientState
                                .experiments()
                                .start(steadyState, featureContext.nodeServices.proposals(), actions));
    }

    private static boolean transferLeadership(NodeServices nodeServices) {
        boolean wasLeader = nodeServices.replica().isLeader();
        nodeServices.leadership().handOver(Deadline.inMs(NodeServices.LEADERSHIP_TRANSFER_TIMEOUT_MS));
        return wasLeader && !nodeServices.replica().isLeader();
    }
}
