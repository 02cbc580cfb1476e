package io.meshkit.client;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.internal.Quantities;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The errors that the SDK's public classes report themselves, as opposed to those that a node returns. */
final class ClientErrors {
    private static final String CHECK_QUORUM = "Check the quorum with omnirelay quorum status.";
    private static final String USE_JOINED_DIRECTORY =
            "Specify a directory that was written by omnirelay mesh bootstrap join.";

    private ClientErrors() {}

    /** Has the code of any failed token supplier, because the request itself is valid. */
    static RegistryException unreadableToken(Path file, IOException cause) {
        return RegistryException.of(
                ErrorCode.INTERNAL,
                "cannot read the token file " + file + ": " + FileErrors.reason(cause),
                "Check tokenFile in client.yaml, and that this process may read the file.",
                cause);
    }

    // Creating a client

    static RegistryException invalidContext(Path file, String problem) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                file + ": " + problem,
                "Specify the client.yaml of a quorum, or the directory that contains it. If this is the right file,"
                        + " correct its content or permissions.");
    }

    static RegistryException transportUnavailable(UnsupportedOperationException cause) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                String.valueOf(cause.getMessage()),
                "Use another transport: auto, http2 or grpc.",
                cause);
    }

    // Joining and certificates

    static RegistryException malformedJoinToken() {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "the join token is malformed",
                "Pass the whole token as omnirelay mesh bootstrap issue-token printed it."
                        + " Its format is mkj_ID_SECRET_FINGERPRINT.");
    }

    static RegistryException malformedJoinAttempt() {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "the saved join attempt is malformed, so the join cannot be resumed",
                "Request a new join token, and start a new join with it.");
    }

    static RegistryException joinServerUnreachable(Endpoint server, Exception cause) {
        return RegistryException.of(
                ErrorCode.NO_LEADER,
                "failed to join through " + server.host() + ":" + server.httpsPort() + ": "
                        + Objects.requireNonNullElse(cause.getMessage(), cause.toString()),
                "Check that the node is running, and that this is its HTTPS address and is reachable over TCP.",
                cause);
    }

    static RegistryException joinServerUntrusted(Endpoint server) {
        return RegistryException.of(
                ErrorCode.UNAUTHENTICATED,
                "the CA of " + server.host() + ":" + server.httpsPort()
                        + " does not match the fingerprint in the join token; the token was not sent",
                "Check that the server belongs to the quorum that issued the token."
                        + " If the servers' CA has changed since then, request a new token.");
    }

    static RegistryException unreadableCertificate(Path file, Exception cause) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                file + " cannot be read as a certificate: " + FileErrors.reason(cause),
                USE_JOINED_DIRECTORY,
                cause);
    }

    static RegistryException fileNotInContext(Path directory, String name) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                directory.resolve(JoinedIdentity.CONTEXT_FILE) + " does not refer to the file " + name
                        + " in the same directory",
                USE_JOINED_DIRECTORY);
    }

    static RegistryException certificateWriteFailed(IOException cause) {
        return RegistryException.of(
                ErrorCode.INTERNAL,
                "the renewed certificate cannot be written: " + FileErrors.describe(cause),
                "Check that the directory is writable and has free space.",
                cause);
    }

    // Services

    static RegistryException discoveryForbidden() {
        return RegistryException.of(
                ErrorCode.FORBIDDEN,
                "the credential has no permission to discover this service",
                "An administrator can create a credential that has it with: omnirelay mesh access grant NAME"
                        + " --as service --role ROLE --calls SERVICES --context-out DIR");
    }

    static RegistryException serviceUnresolved(String service, RegistryException reason) {
        return RegistryException.of(
                reason.code(),
                "service " + service + " cannot be resolved, so the client returns no endpoints for it: "
                        + reason.detail().getMessage(),
                reason.detail().getHint());
    }

    static RegistryException serviceCacheClosed() {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "the service cache is closed, and is no longer updated",
                "Use a cache that is open.");
    }

    static RegistryException lockOutcomeUnknown(String name) {
        return RegistryException.of(
                ErrorCode.DEADLINE_EXCEEDED,
                "the registry granted lock " + name + " too late for its lease to be of use",
                "Retry, or give the lock a longer TTL.");
    }

    static RegistryException registrationReplaced(String peerId) {
        return RegistryException.of(
                ErrorCode.ALREADY_EXISTS,
                "another process has registered as peer " + peerId + ", so this one is no longer registered",
                "This is expected in a rolling update. Otherwise give each process its own peer id.");
    }

    // Config documents

    static RegistryException configNotFound(String name) {
        return RegistryException.of(
                ErrorCode.NOT_FOUND,
                "config " + name + " does not exist",
                "Create it with omnirelay mesh config put " + name + " -f FILE.");
    }

    static RegistryException configBindingFailed(String name, Class<?> type, RuntimeException cause) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "config " + name + " does not bind to " + type.getSimpleName() + ": " + cause.getMessage(),
                "Change the document or the class " + type.getSimpleName() + " so that they match. To restore an"
                        + " earlier version of the document, use omnirelay mesh config rollback NAME.",
                cause);
    }

    static RegistryException configIsPlainText(String name) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "config " + name + " is plain text, which has no keys",
                "Read its whole text, or store it with the format yaml, json or properties.");
    }

    static RegistryException configUpdateIgnored(RegistryException error, long keptRevision) {
        return RegistryException.of(
                error.code(),
                error.detail().getMessage() + "; keeping the value of revision " + keptRevision,
                error.detail().getHint().isEmpty()
                        ? "Correct the document."
                        : error.detail().getHint());
    }

    static RegistryException configBindingTimedOut(String name, Duration deadline, Class<?> type) {
        return RegistryException.of(
                ErrorCode.DEADLINE_EXCEEDED,
                configTimeout(name, deadline) + "binding it to " + type.getName() + " has not finished",
                "Do not block in the constructors of that class.");
    }

    static RegistryException configReadTimedOut(String name, Duration deadline, @Nullable RegistryException cause) {
        if (cause == null) {
            return RegistryException.of(
                    ErrorCode.DEADLINE_EXCEEDED, configTimeout(name, deadline) + "no node has responded", CHECK_QUORUM);
        }
        String hint = cause.detail().getHint();
        return RegistryException.of(
                ErrorCode.DEADLINE_EXCEEDED,
                configTimeout(name, deadline) + cause.detail().getMessage(),
                hint.isEmpty() ? CHECK_QUORUM : hint,
                cause);
    }

    private static String configTimeout(String name, Duration deadline) {
        return "config " + name + " could not be read within " + Quantities.format(deadline) + ": ";
    }

    // Leases, locks and leadership

    static RegistryException invalidLeaseId(long id) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "the lease id " + id + " is invalid",
                "Use the lease id that the registration or campaign returned.");
    }

    static RegistryException ttlNotPositive(Duration ttl) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "the TTL " + Quantities.format(ttl) + " is not positive",
                "Use the TTL with which the lease was requested.");
    }

    static RegistryException incompleteKeepAliveResponse(int expected, int actual) {
        return RegistryException.of(
                ErrorCode.INTERNAL,
                "expected " + expected + " leases in the keep-alive response, but got " + actual,
                "This may be a bug in the node. Check its log.");
    }

    static RegistryException lockNotHeld(String scope) {
        return RegistryException.of(
                ErrorCode.LEASE_EXPIRED,
                "lock " + scope + " is not held",
                "Call tryLock first, and check that it returns true.");
    }

    static RegistryException candidacyEnded(String reason) {
        return RegistryException.of(ErrorCode.LEASE_EXPIRED, reason, "To become the leader, start a new campaign.");
    }

    static RegistryException resigned(String scope) {
        return candidacyEnded("the candidate has resigned from the election for scope " + scope);
    }

    static RegistryException candidacyClosed(String scope) {
        return candidacyEnded("the leadership handle for scope " + scope + " was closed");
    }

    static RegistryException notLeader(String scope) {
        return RegistryException.of(
                ErrorCode.LEASE_EXPIRED,
                "this candidate is not the leader of scope " + scope,
                "Wait until it is elected. If it has lost its lease, start a new campaign.");
    }

    static RegistryException leaderTaskOverdue(long seconds) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "the leader's task has not returned " + seconds + " s after its leadership term ended",
                "Change the task to return when it is interrupted."
                        + " Until it returns, this process cannot resign or campaign again.");
    }

    // Shards

    static RegistryException invalidShardCreation(String namespace, int count, int countMax) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "cannot create " + count + " shards in namespace '" + namespace + "'",
                namespace.isEmpty() ? "Specify a namespace." : "Specify a count from 1 to " + countMax + ".");
    }

    static RegistryException weightOutOfRange(double weight) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "the worker weight " + weight + " is out of range",
                "Use a weight from 0.001 to 1000.");
    }

    static RegistryException capacityOutOfRange(double capacity) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "the worker capacity " + capacity + " is out of range",
                "Use a positive number, or 0 for no limit.");
    }

    static RegistryException restartWindowWithoutNodeId() {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "the worker has a restart window, but no node id",
                "Call withNodeId() with an id that the next process will have too, such as the name of a StatefulSet's pod.");
    }

    static RegistryException workerReplaced(String nodeId) {
        return RegistryException.of(
                ErrorCode.ALREADY_EXISTS,
                "another process has registered as peer " + nodeId + ", so this one has released its shards",
                "This is expected in a rolling update. Otherwise give each process its own peer id, which"
                        + " ShardOwnerOptions.withNodeId() sets.");
    }

    static RegistryException workerPeerRejected(String nodeId) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "the worker cannot start, because the registry rejected the registration of its peer " + nodeId,
                "For the cause, see that registration's warning in the log, or MeshKitClient.backgroundTasks().");
    }

    static RegistryException shardNotHeld(String namespace, String shardId) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "no worker holds shard " + namespace + "/" + shardId,
                "Retry later. To check that workers are running, run: omnirelay mesh workers list");
    }

    static RegistryException noShards(String namespace) {
        return RegistryException.of(
                ErrorCode.NOT_FOUND,
                "namespace " + namespace + " has no shards",
                "Check the namespace, or create its shards: omnirelay mesh shards create " + namespace + " --count 64");
    }

    static RegistryException shardsNotLoaded(String namespace, @Nullable RegistryException cause) {
        return RegistryException.of(
                ErrorCode.DEADLINE_EXCEEDED,
                "timed out while loading the shards of namespace " + namespace
                        + (cause == null ? "" : ": " + cause.detail().getMessage()),
                CHECK_QUORUM);
    }

    static RegistryException emptyContextPath() {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "the path of the context is empty",
                "Specify a client.yaml or its directory. If the path comes from a variable, check that it is set.");
    }
}
