package io.meshkit.server.rpc;

import static io.meshkit.server.rpc.validation.RequestErrors.invalid;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.NameSuggester;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.options.Scope;
import io.meshkit.raft.DiskReport;
import io.meshkit.raft.NodeId;
import io.meshkit.server.disk.DiskReports;
import io.meshkit.v1.ErrorDetail;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.stream.Collectors;

/** Creates the errors that a node returns for a client's request without involving the state machine. */
final class RpcErrors {
    private static final int NAME_CHARS_MAX = 64;

    private RpcErrors() {}

    // Limits

    /** Returns the error for a call whose deadline passed while it was queued. Such a call is not executed. */
    static RegistryException expiredInQueue() {
        return new RegistryException(RegistryException.detail(
                        ErrorCode.DEADLINE_EXCEEDED,
                        "the deadline passed before the node could begin to process the request",
                        "Retry with a longer timeout.")
                .setApplied(ErrorDetail.Applied.APPLIED_NO)
                .build());
    }

    static RegistryException requestTooLarge(int bytes, long max) {
        return RegistryException.of(
                ErrorCode.LIMIT_EXCEEDED,
                "the request has " + bytes + " bytes, but the limit is " + max,
                "Split the request, or raise limits.request-bytes-max (at most 2 MiB) on every node.");
    }

    static RegistryException blankSelector(String field) {
        return invalid(
                field,
                field + " has only whitespace",
                "Specify at least one condition, or omit it to match all labels.");
    }

    static RegistryException readTooLarge(long bytesMax) {
        return RegistryException.of(
                ErrorCode.LIMIT_EXCEEDED,
                "the request needs to load more than " + (bytesMax >> 20)
                        + " MiB of records, a sixth of this node's heap",
                "Use a paged list, remove or shrink some of these records, or increase the node's heap.");
    }

    static RegistryException readMemoryExhausted(long bytesMax) {
        return RegistryException.of(
                ErrorCode.OVERLOADED,
                "concurrent large reads have reached their memory limit of " + (bytesMax >> 20)
                        + " MiB, a sixth of this node's heap",
                "Retry later.");
    }

    // Read consistency

    static RegistryException unknownReadLevel() {
        return invalid("read.level", "unknown read level", "Use LINEARIZABLE, AT_LEAST, BOUNDED or LOCAL.");
    }

    static RegistryException negativeMinRevision(long revision) {
        return invalid(
                "read.minRevision",
                "min_revision must not be negative, but is " + revision,
                "Specify the revision of an earlier response, or 0.");
    }

    static RegistryException missingMaxStaleness() {
        return invalid(
                "read.maxStaleness",
                "a BOUNDED read requires a positive max_staleness",
                "Specify a positive duration, or use the read level LINEARIZABLE.");
    }

    static RegistryException tooStale() {
        return RegistryException.of(
                ErrorCode.DEADLINE_EXCEEDED,
                "the node could not confirm before the deadline that its data is within max_staleness",
                "Increase max_staleness or the timeout.");
    }

    // Access control

    static RegistryException tokenFieldsSet() {
        return invalid(
                "tokenId",
                "the request must not set tokenId or secretSha256",
                "Omit both fields. The registry generates them.");
    }

    static RegistryException reviewForbidden(String principal) {
        return RegistryException.of(
                ErrorCode.FORBIDDEN,
                principal + " may not check the permissions of other principals",
                "Use a credential that has mesh.admin for all records.");
    }

    static RegistryException secretAsName(String field) {
        return invalid(
                field,
                field + " is the secret of a token, not a name",
                "Specify the token's principal instead,"
                        + " and revoke the token if others may have seen its secret. To find the principal, run:"
                        + " omnirelay mesh access tokens list");
    }

    static RegistryException unknownVerb(String verb) {
        return invalid(
                "verb",
                "the operation to check (verb) is not the name of an RPC",
                suggestRpc(verb, Contract.rpcs().stream().map(Rpc::name).toList()));
    }

    static RegistryException unknownRpc(String field, String rpc, Collection<String> knownRpcs) {
        return invalid(field, "unknown RPC " + truncate(rpc), suggestRpc(rpc, knownRpcs));
    }

    static RegistryException rpcOutsideScope(String field, Scope scope, String rpc, Scope required) {
        return invalid(
                field,
                "the scope " + RpcRule.scopeName(scope) + " does not include " + rpc,
                rpc + " needs " + RpcRule.scopeName(required) + ". Use that scope, or list other RPCs.");
    }

    static RegistryException bindingMatchesNothing(String field, List<String> rpcNames, String attribute) {
        return invalid(
                field,
                field + " would match nothing, because the records of " + String.join(", ", rpcNames) + " have no "
                        + attribute,
                "Restrict the binding in another way, for example by labels,"
                        + " or set force (--force in the CLI) if this is intended.");
    }

    static RegistryException notMutation(int index, String rpcName, SortedSet<String> mutations) {
        return invalid(
                "actionPolicy.verbs[" + index + "]",
                Contract.rpcs().stream().anyMatch(rpc -> rpc.name().equals(rpcName))
                        ? rpcName + " is not a mutation of records, so policies do not apply to it"
                        : "unknown mutation " + truncate(rpcName),
                suggestMutations(rpcName, mutations));
    }

    // Leadership transfer

    static RegistryException notLeader(NodeId self) {
        return RegistryException.of(ErrorCode.NO_LEADER, self + " is not the leader", "Retry on the leader.");
    }

    static RegistryException targetUnhealthy(NodeId target, DiskReport report) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                report.state() == DiskReport.State.HEALTHY
                        ? target + " recently stepped down as the leader, because it could not replicate its log"
                        : DiskReports.describe(target, report),
                "Transfer leadership to another member, or wait until this one has recovered.");
    }

    static RegistryException targetNotVoter(String name, List<NodeId> voters) {
        return invalid("node", name + " is not a voting member", "Specify one of " + voters + ".");
    }

    static RegistryException noSuccessor() {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "cannot transfer leadership, because no other member is reachable and healthy",
                "Start, repair or add another member first. To check the members, run: omnirelay quorum status");
    }

    private static String suggestRpc(String name, Collection<String> knownRpcs) {
        return NameSuggester.closest(name, knownRpcs)
                .map(suggestion -> "Did you mean " + suggestion + "?")
                .orElse("Use an RPC name from the API reference, for example CordonPeer.");
    }

    private static String suggestMutations(String name, SortedSet<String> mutations) {
        String prefix = name.substring(0, Math.min(3, name.length()));
        String similarNames =
                mutations.stream().filter(rpc -> rpc.startsWith(prefix)).collect(Collectors.joining(", "));
        return "Use an RPC name from the API reference, for example "
                + (similarNames.isEmpty() ? "DrainPeer" : similarNames) + ".";
    }

    private static String truncate(String name) {
        return name.length() > NAME_CHARS_MAX ? name.substring(0, NAME_CHARS_MAX) + "…" : name;
    }
}
