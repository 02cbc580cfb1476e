package io.meshkit.server.experiments;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;

/** Creates the errors of chaos experiments. */
final class ExperimentErrors {
    private ExperimentErrors() {}

    static RegistryException injectedFault(long experiment) {
        return RegistryException.of(
                ErrorCode.NO_LEADER,
                "the call was deliberately refused by chaos experiment " + experiment,
                "Retry on another node. To see when the experiment ends, run: omnirelay mesh experiments status");
    }

    static RegistryException invalidTargets(String problem) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                problem,
                "Target only voting members, and fewer than half of them."
                        + " This needs a quorum of at least three voting members.");
    }

    static RegistryException notSteady(String problem) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "cannot start an experiment now: " + problem,
                "Retry when every member votes, is ready, has chaos.enabled set and enough disk space,"
                        + " and has neither an active fault nor a failing health probe with the tag 'steady'."
                        + " To check the members, run: omnirelay doctor");
    }

    static RegistryException targetNotLeader(String leader) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "the experiment must target the leader, because only the leader can transfer leadership",
                "Specify " + leader + " as the experiment's only target.");
    }
}
