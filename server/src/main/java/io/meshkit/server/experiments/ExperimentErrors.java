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
                ErrorCode.PRECONDITION_FAILED, problem, "Target only voting members, and fewer than half of them.");
    }

    static RegistryException notSteady(String problem) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "cannot start an experiment now: " + problem,
                "Make sure that all members have chaos.enabled set, are ready,"
                        + " and have no failing health probe with the tag 'steady'.");
    }

    static RegistryException targetNotLeader(String leader) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "the experiment must target the leader, because only the leader can transfer leadership",
                "Specify " + leader + " as the experiment's only target.");
    }
}
