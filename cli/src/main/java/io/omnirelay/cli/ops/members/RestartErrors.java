package io.omnirelay.cli.ops.members;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import java.util.Set;

/** The errors of a rolling restart. */
public final class RestartErrors {
    private RestartErrors() {}

    static RegistryException noMemberAnswers() {
        return RegistryException.of(
                ErrorCode.NO_QUORUM,
                "cannot begin a rolling restart: no member answers",
                "Check that this machine can reach the members. If they are stopped, start them with their service"
                        + " manager, or run: omnirelay quorum up");
    }

    static RegistryException notMember(String node, Set<String> members) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "--node: " + node + " is not a member of the quorum",
                "Specify one of " + String.join(", ", members) + ".");
    }

    static RegistryException memberRemoved(String node) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                node + " was removed from the quorum during the rolling restart",
                "To list the remaining members, run: omnirelay quorum members list");
    }

    static RegistryException notRestarted(String node, String reason) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                node + " was not restarted: " + reason,
                "All other members must be serving first. To check them, run: omnirelay quorum status");
    }

    static RegistryException interrupted(InterruptedException cause) {
        return RegistryException.of(
                ErrorCode.DEADLINE_EXCEEDED,
                "the rolling restart was interrupted",
                "To check the members, run: omnirelay quorum status",
                cause);
    }

    static RegistryException notServingAfterRestart(String node, String reason) {
        return notReady(
                "timed out waiting for " + node + " to serve again after the restart command: " + reason,
                "Check its log and omnirelay quorum status. If it needs more time, increase --wait.");
    }

    static RegistryException commandFailed(String node, String failure) {
        return notReady(
                "the --exec command failed for " + node + ": " + failure,
                "The remaining members were not restarted. Check whether " + node
                        + " is running: omnirelay quorum status");
    }

    /** Returns the error for a member that does not serve again after its restart. */
    public static RegistryException notReady(String message, String hint) {
        return new RegistryException(RegistryException.detail(ErrorCode.INTERNAL, message, hint)
                .setCode("NOT_READY")
                // Clear the flag that says whether a mutation was applied, because no mutation is involved.
                .clearApplied()
                .build());
    }
}
