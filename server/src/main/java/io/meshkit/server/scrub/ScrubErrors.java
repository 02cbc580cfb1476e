package io.meshkit.server.scrub;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.raft.NodeId;

/** Creates the errors of the scrub RPCs. */
final class ScrubErrors {
    private ScrubErrors() {}

    static RegistryException negativeWait(long waitMs) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "waitMs is negative: " + waitMs,
                "Use a positive value, or 0 for an immediate response.");
    }

    static RegistryException noFiles() {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "this node keeps its data in memory, so it has no files to scrub",
                "Run the scrub on a node that stores its data on disk.");
    }

    static RegistryException notFound(NodeId self, long id) {
        return RegistryException.of(
                ErrorCode.NOT_FOUND,
                self + " has not run " + (id == 0 ? "a scrub" : "scrub " + id) + " since it started",
                "To start one, run: omnirelay quorum scrub " + self);
    }
}
