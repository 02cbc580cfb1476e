package io.meshkit.server.observe.experiments;

import static io.meshkit.domain.experiments.ExperimentKind.EXPERIMENT;

import io.meshkit.api.RegistryException;
import io.meshkit.domain.experiments.ExperimentHandlers;
import io.meshkit.domain.validation.Check;
import io.meshkit.raft.NodeId;
import io.meshkit.server.runtime.calls.PreprocessedRequest;
import io.meshkit.server.runtime.calls.RpcHandlers;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.v1.Experiment;
import io.meshkit.v1.ExperimentFault;
import io.meshkit.v1.ExperimentPlan;
import io.meshkit.v1.StartExperimentRequest;
import java.util.List;

/**
 * Checks a StartExperiment request before it enters the Raft log, and rejects a chaos experiment that the quorum cannot
 * tolerate now: one that targets too many voters, or starts while a member is unhealthy. Dry runs are checked too. The
 * targeted nodes check again before they inject the fault.
 *
 * @param steadyState checks the health of the members
 */
public record ExperimentGate(SteadyState steadyState) {

    public void addTo(RpcHandlers rpcs) {
        rpcs.before(StartExperimentRequest.class, (request, _) -> {
            checkCanStart(request);
            return new PreprocessedRequest(request);
        });
    }

    private void checkCanStart(StartExperimentRequest request) {
        Check check = new Check();
        ExperimentHandlers.checkStart(request, check);
        // Leave a malformed request, or the retry of one that has already started, to the state machine.
        if (!check.isClean() || hasStarted(request)) {
            return;
        }
        ExperimentPlan plan = request.getPlan();
        steadyState.blastRadiusProblem(plan).ifPresent(problem -> {
            throw RegistryException.precondition(
                    problem,
                    "Target only voting members, and fewer than half of them. This needs a quorum of at least three"
                            + " voting members.");
        });
        String leader = steadyState.replica().leader().map(NodeId::value).orElse("");
        String healthProblem = steadyState.checkAll().problem();
        if (healthProblem != null) {
            throw RegistryException.precondition(
                    "cannot start an experiment now: " + healthProblem,
                    "Retry when every member votes, is ready, has chaos.enabled set and enough disk space, and has"
                            + " neither an active fault nor a failing health probe with the tag 'steady'. To check the"
                            + " members, run: omnirelay doctor");
        }
        if (plan.getFault() == ExperimentFault.EXPERIMENT_FAULT_TRANSFER
                && !plan.getNodesList().equals(List.of(leader))) {
            throw RegistryException.precondition(
                    "the experiment must target the leader, because only the leader can transfer leadership",
                    "Specify " + leader + " as the experiment's only target.");
        }
    }

    private boolean hasStarted(StartExperimentRequest request) {
        try (StoreSnapshot view = steadyState.replica().snapshot()) {
            Experiment latestExperiment = EXPERIMENT.get(view, EXPERIMENT.latest());
            // The confirmation code identifies the request that started an experiment.
            return latestExperiment != null
                    && latestExperiment.getConfirmation().equals(request.getConfirmation());
        }
    }
}
