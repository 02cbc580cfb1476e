package io.omnirelay.cli.ops.drain;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.Peer;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The errors of draining peers. */
final class DrainErrors {
    private DrainErrors() {}

    static RegistryException noPeerMatches(String selector) {
        return RegistryException.of(
                ErrorCode.NOT_FOUND,
                "no peer matches " + selector,
                "To list the peers, run: omnirelay mesh peers list -o wide");
    }

    static boolean needsApproval(RegistryException error) {
        return error.code() == ErrorCode.FORBIDDEN && error.detail().getField().equals("options.approvalId");
    }

    static RegistryException approvalRequired(RegistryException refusal) {
        return new RegistryException(
                refusal.detail().toBuilder()
                        .setHint("An approval covers one change, so drain and resume each peer by its id, without"
                                + " --selector. For example, run `omnirelay mesh peers drain ID --request-approval`,"
                                + " and once that is approved, `omnirelay mesh peers drain ID --approval APPROVAL`."
                                + " This command may have left peers drained; `omnirelay mesh peers list` shows them.")
                        .build(),
                refusal);
    }

    static RegistryException notConfirmed() {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "standard input ended before you confirmed that the peers may serve again",
                "The peers stay drained until you run omnirelay mesh peers resume ID for each."
                        + " Next time, run this command in a terminal, or use --exec.");
    }

    static RegistryException commandFailed(Map<String, String> failures) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "the --exec command failed for "
                        + failures.entrySet().stream()
                                .map(failure -> failure.getKey() + " (" + failure.getValue() + ")")
                                .collect(Collectors.joining(", ")),
                "These peers stay drained, and later batches were not started."
                        + " Once a peer works again, run: omnirelay mesh peers resume ID");
    }

    static RegistryException stoppedAfterRestart(String peer) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "peer " + peer + " stopped or lost its lease soon after it was returned to service",
                "No more peers were restarted. Check its log before you continue, because it may have crashed."
                        + " With --run, it is restarted again first, unless it had a new id or you cordon it."
                        + " `omnirelay mesh peers list` shows any peers that are still drained.");
    }

    static RegistryException resumedDuringDrain(Peer peer) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "peer " + peer.getId() + " was returned to service by "
                        + peer.getMeta().getUpdatedBy() + " before its drain had finished",
                "Check with that user, and then drain the peer again.");
    }

    static RegistryException drainedOtherwise(String selector, List<String> peers) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "no peer was resumed, because these are not recorded as drained with " + selector + ": "
                        + String.join(", ", peers),
                "Resume them by id, or add --force to resume every drained peer that matches.");
    }
}
