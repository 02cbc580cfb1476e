package io.meshkit.server.wiring;

import com.codahale.metrics.Gauge;
import io.meshkit.raft.FatalHandler;
import io.meshkit.server.config.ConfigException;
import io.meshkit.server.experiments.ExperimentWatch;
import io.meshkit.server.experiments.ExpiredCertificate;
import io.meshkit.server.experiments.SteadyState;
import io.meshkit.server.observe.TlsControl;
import io.meshkit.server.probes.NodeProbes;
import io.meshkit.server.probes.ProbeVerbs;
import io.meshkit.server.verbs.waiting.Deadline;
import io.meshkit.v1.ExperimentFault;
import java.util.Map;

/** Starts the parts by which a node examines itself: probes and experiments. Closing the node stops them. */
record SelfChecks(NodeContext node, ClientState clients, NodeAnswers answers, SteadyState steady) {

    /** @throws ConfigException if the file of probes is wrong */
    void start(ExpiredCertificate certificate, FatalHandler lives) throws ConfigException {
        NodeProbes probes = new NodeProbes(
                answers.replica(),
                answers.barrier(),
                answers.proposals(),
                answers.log().disk(),
                () -> TlsControl.inUse(node.certificates().status()),
                node.clock());
        node.closing()
                .add("probes", node.probes())
                .configure(probes.plan(node.config().probes()));
        new ProbeVerbs(node.probes()).observe(node.metrics());
        node.metrics().register("meshkit_experiment_active", (Gauge<Number>)
                () -> node.disturbance().isActive() ? 1 : 0);
        Map<ExperimentFault, ExperimentWatch.Action> actions = Map.of(
                ExperimentFault.EXPERIMENT_FAULT_CERTIFICATE,
                certificate,
                ExperimentFault.EXPERIMENT_FAULT_TRANSFER,
                this::handOver,
                ExperimentFault.EXPERIMENT_FAULT_RESTART,
                () -> {
                    lives.restartOnPurpose();
                    return true;
                });
        node.closing().add("experiments", clients.experiments().start(steady, answers.proposals(), actions));
    }

    private boolean handOver() {
        boolean led = answers.replica().isLeader();
        answers.leadership().handOver(Deadline.inMs(NodeAnswers.HAND_OVER_MS));
        return led && !answers.replica().isLeader();
    }
}
