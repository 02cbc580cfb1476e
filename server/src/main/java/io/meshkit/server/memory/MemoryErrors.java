package io.meshkit.server.memory;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.StartupException;
import io.omnirelay.internal.files.FileErrors;

/** Creates the errors of the in-memory registry. */
final class MemoryErrors {
    private MemoryErrors() {}

    static StartupException startFailed(Exception cause) {
        return new StartupException(
                "the in-memory registry cannot start: " + FileErrors.describe(cause),
                cause instanceof IllegalArgumentException
                        ? "Correct the registry's settings."
                        : "Check that its ports are free, and that it can access its files.",
                cause);
    }

    static StartupException notReady() {
        return new StartupException(
                "the in-memory registry did not become ready in time", "See its log for the cause.");
    }

    static StartupException interrupted(InterruptedException cause) {
        return new StartupException(
                "interrupted while waiting for the in-memory registry to start", "Start it again.", cause);
    }

    static RegistryException noOtherMembers(NodeId member) {
        return RegistryException.of(
                ErrorCode.NO_LEADER,
                member + " cannot be reached, because an in-memory registry has only one node",
                "Use a quorum of several nodes for this operation. To start one locally, run: omnirelay quorum up");
    }
}
