package io.meshkit.client.internal.watches;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.internal.Quantities;
import io.meshkit.client.internal.calls.Failures.Failure;
import io.meshkit.client.internal.calls.NodeChannel;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The errors of watches and informers that originate in the client. */
final class WatchErrors {
    static final String POSITION_UNKNOWN =
            "the client has moved to another region, where the watch cannot resume from its last revision";

    private WatchErrors() {}

    // Errors that end a watch

    static RegistryException tooManyWatches(int limit) {
        return RegistryException.of(
                ErrorCode.LIMIT_EXCEEDED,
                "this client already has " + limit + " watches, which is its limit",
                "Close the watches, informers and caches that are no longer used, or share them."
                        + " MeshKitClient.backgroundTasks() lists them.");
    }

    static RegistryException tooManyRecords(int recordsMax) {
        return RegistryException.of(
                ErrorCode.LIMIT_EXCEEDED,
                "the informer's request matches more than its limit of " + recordsMax + " records (recordsMax)",
                "Raise recordsMax, or narrow the request's filter.");
    }

    static RegistryException unknownNode(@Nullable String node) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "no endpoint is known for node " + node,
                "Specify the node id of one of the client's endpoints.");
    }

    static RegistryException positionUnknown() {
        return RegistryException.of(ErrorCode.COMPACTED, POSITION_UNKNOWN, "Start a new watch from the initial state.");
    }

    static RegistryException unexpected(Throwable cause) {
        return RegistryException.of(
                ErrorCode.INTERNAL,
                "the watch failed: " + cause,
                "This may be a bug in the SDK. Please report it with the stack trace.",
                cause);
    }

    // Failures of one stream

    static Failure missingCredential(RegistryException cause) {
        return localFailure(
                ErrorCode.UNAUTHENTICATED,
                "failed to get the bearer token: " + cause.detail().getMessage(),
                "Check the client's token file or token supplier.");
    }

    static Failure regionChanged() {
        return localFailure(ErrorCode.NO_QUORUM, "the client has moved to another region", "");
    }

    static Failure nodeUnhealthy(NodeChannel node) {
        return localFailure(ErrorCode.NO_QUORUM, "node " + node.endpoint() + " is unreachable or unhealthy", "");
    }

    static Failure protocolViolation(NodeChannel node, String fault) {
        return localFailure(
                ErrorCode.INTERNAL,
                "node " + node.endpoint() + " violated the watch protocol: " + fault,
                "Check the node's log.");
    }

    static Failure nodeSilent(NodeChannel node, Duration time) {
        return localFailure(
                ErrorCode.NO_QUORUM,
                "node " + node.endpoint() + " sent no message on the watch stream for " + Quantities.format(time),
                "");
    }

    static Failure connectionSilent(NodeChannel node) {
        return localFailure(ErrorCode.NO_QUORUM, "nothing arrives on the connection to node " + node.endpoint(), "");
    }

    static Failure streamEnded(NodeChannel node) {
        return localFailure(
                ErrorCode.NO_QUORUM, "node " + node.endpoint() + " ended the stream: it may be shutting down", "");
    }

    private static Failure localFailure(ErrorCode code, String message, String hint) {
        boolean mayHaveBeenSent = true;
        boolean fromNode = false;
        return new Failure(RegistryException.detail(code, message, hint).build(), mayHaveBeenSent, fromNode);
    }
}
