package io.meshkit.domain.access;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.rows.IndexScans;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.AccessToken;
import io.meshkit.v1.Binding;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.Role;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The errors of authentication, authorization, roles, bindings and tokens. */
final class AccessErrors {
    private static final String WHOAMI_HINT = " To see what the bindings cover, run: omnirelay mesh whoami";

    private AccessErrors() {}

    // Authentication and authorization

    static ErrorDetail callerRequired(Message operation) {
        return Errors.of(
                ErrorCode.FORBIDDEN,
                Requests.rpcName(operation) + " cannot be called with the registry's internal identity",
                "Send the request as an authenticated client.");
    }

    static ErrorDetail invalidCredential(@Nullable String invalidReason, Caller caller) {
        return Errors.of(
                ErrorCode.UNAUTHENTICATED,
                invalidReason == null ? "the credential of " + caller.principal() + " has expired" : invalidReason,
                "Authenticate with a valid token or certificate.");
    }

    static ErrorDetail scopeMissing(Caller caller, RpcRule rule) {
        return Errors.of(
                ErrorCode.FORBIDDEN,
                caller.principal() + " may not use " + rule.rpcName(),
                "This RPC requires the scope " + RpcRule.scopeName(rule.scope())
                        + ", which an administrator can grant.");
    }

    static ErrorDetail limitedToSomeRecords(Caller caller, RpcRule rule) {
        return Errors.of(
                ErrorCode.FORBIDDEN,
                caller.principal() + " may use " + rule.rpcName() + " only on the records that its role bindings cover",
                "This request needs wider access, which an administrator can grant." + WHOAMI_HINT);
    }

    static ErrorDetail filterRequired(Caller caller, RpcRule rule) {
        return limitedToSomeRecords(caller, rule).toBuilder()
                .setHint("Restrict the request to those records." + WHOAMI_HINT)
                .build();
    }

    static ErrorDetail recordNotCovered(Caller caller, RpcRule rule) {
        return Errors.of(
                ErrorCode.FORBIDDEN,
                caller.principal() + " may not use " + rule.rpcName() + " on this record",
                "None of the caller's role bindings covers the record. An administrator can grant one that does.");
    }

    static ErrorDetail systemRecord(Caller caller, RpcRule rule, RecordRef<?> ref) {
        return Errors.of(
                ErrorCode.FORBIDDEN,
                caller.principal() + " may not use " + rule.rpcName() + " on "
                        + ref.kind().name() + " " + ref.name() + ", which configures the registry itself",
                "Use a credential with the scope mesh.admin.");
    }

    static ErrorDetail internalOperation(Caller caller, Message operation) {
        return Errors.of(
                ErrorCode.FORBIDDEN,
                caller.principal() + " may not use the internal operation " + Requests.rpcName(operation),
                "Only the registry itself can run this operation. Use a public RPC.");
    }

    static ErrorDetail unrestrictedBindingRequired(String field, Caller caller, String rpcName) {
        return Errors.ofField(
                ErrorCode.FORBIDDEN,
                field,
                "a " + rpcName + " request refers to the whole registry, but " + caller.principal()
                        + " may use this RPC only on some records",
                "Have an administrator send the request, or grant " + rpcName
                        + " in a role binding that covers all records.");
    }

    static ErrorDetail referenceForbidden(
            String field, String recordsDescription, Caller caller, List<String> rpcNames) {
        return Errors.ofField(
                ErrorCode.FORBIDDEN,
                field,
                field + " refers to " + recordsDescription + ", for which " + caller.principal() + " lacks permission",
                "Have an administrator grant one of these RPCs on the referenced records: "
                        + String.join(", ", rpcNames) + ".");
    }

    // Roles and bindings

    static ErrorDetail invalidPrincipal(String field, String principal) {
        return Errors.invalid(
                field,
                "invalid principal " + Check.quote(principal),
                "Use 1 to 256 letters, digits or the characters ._@:/+=-, starting with a letter or"
                        + " digit. The prefixes " + String.join(" and ", Caller.RESERVED) + " are reserved.");
    }

    static ErrorDetail invalidGroup(String field, String group) {
        return Errors.invalid(
                field,
                "invalid group " + Check.quote(group),
                "Use 1 to 256 letters, digits or the characters ._@:/+=*-, starting with a letter or digit.");
    }

    static ErrorDetail invalidVerb(String field, String verb) {
        return Errors.invalid(
                field, "invalid verb " + Check.quote(verb), "Specify the name of an RPC, such as CordonPeer.");
    }

    static ErrorDetail reservedRoleName(Role role) {
        return Errors.invalid(
                "role.name",
                "the name " + role.getName() + " is reserved for built-in roles",
                "Choose a name that does not begin with '" + AccessChecks.BUILT_IN_ROLE_PREFIX + "'.");
    }

    static ErrorDetail roleWithoutPermissions() {
        return Errors.invalid("role.permissions", "the role has no permissions", "Specify at least one permission.");
    }

    static ErrorDetail bindingWithoutSubject() {
        return Errors.invalid("binding.principal", "the binding has no subject", "Specify a principal or a group.");
    }

    static ErrorDetail unknownBuiltInRole(Binding binding) {
        return Errors.invalid(
                "binding.role",
                "there is no built-in role " + Check.quote(binding.getRole()),
                "Use mesh.observe, mesh.read, mesh.operate, mesh.admin or a custom role.");
    }

    static ErrorDetail roleNotFound(String role) {
        return Errors.missingReference(
                "binding.role",
                "role",
                role,
                "Create the role first, or use mesh.observe, mesh.read, mesh.operate or mesh.admin.");
    }

    static ErrorDetail roleInUse(Role role, int bindingCount) {
        return Errors.precondition(
                "role " + role.getName() + " is still used by " + IndexScans.formatCount(bindingCount, "binding"),
                "Revoke its bindings first. To list them, run: omnirelay mesh access bindings list --role "
                        + role.getName());
    }

    static ErrorDetail bindingExpired(Binding binding, long nowMs) {
        return Errors.invalid(
                "binding.expiresAt",
                "the binding's expiry time " + Instant.ofEpochMilli(Times.unixMs(binding.getExpiresAt()))
                        + " is in the past; the current time is " + Instant.ofEpochMilli(nowMs),
                "Specify a future time, or omit it. To grant the binding anyway, use --force.");
    }

    static ErrorDetail incompatibleLimits() {
        return Errors.invalid(
                "binding.clusters",
                "the binding would match no record, because it combines limits for different kinds of records",
                "Grant separate bindings for shards (namespaces), peers (clusters and peer roles) and config names."
                        + " To grant the binding anyway, use --force.");
    }

    static ErrorDetail locksWithOtherLimits() {
        return Errors.invalid(
                "binding.locks",
                "the binding would match no record, because it combines locks with namespaces, clusters,"
                        + " peer roles or config names",
                "Grant a separate binding for the locks. To grant the binding anyway, use --force.");
    }

    static ErrorDetail clusterNotFound(String cluster, Optional<String> similarId) {
        return Errors.missingReference(
                "binding.clusters",
                "cluster",
                cluster,
                similarId.map(id -> "Did you mean " + id + "? ").orElse("")
                        + "Create the cluster first. To grant the binding anyway, use --force.");
    }

    static ErrorDetail lockRoleWithoutLocks() {
        return Errors.invalid(
                "binding.locks",
                "a binding of the role " + LockRole.NAME + " must list its locks",
                "Specify the locks. If release 0.3.0 exported this binding, export it again with a newer CLI.");
    }

    static ErrorDetail locksWithoutLockRole() {
        return Errors.invalid(
                "binding.role",
                "a binding that is limited to locks needs the role " + LockRole.NAME,
                "Use the role " + LockRole.NAME + ". To allow less, limit the binding's verbs.");
    }

    static ErrorDetail lastAdminGrant(String recordDescription) {
        return Errors.precondition(
                recordDescription + " is the last one that grants administrator access",
                "Grant mesh.admin to another principal first, in a binding without limits or an expiry time,"
                        + " or use --force.");
    }

    static ErrorDetail adminAccessWouldEnd(String recordDescription, long endsAtMs) {
        return Errors.precondition(
                "without " + recordDescription + ", no administrator would have a valid credential"
                        + (endsAtMs == AdminAccess.NONE ? "" : " after " + Instant.ofEpochMilli(endsAtMs)),
                "First issue an administrator token that is valid for more than a week, or bind"
                        + " mesh.admin to the SPIFFE id of a client certificate. To proceed anyway, use --force.");
    }

    // Tokens

    static ErrorDetail tokenExists(AccessToken token) {
        return Errors.alreadyExists(
                "token",
                token.getId(),
                token.getMeta().getModRevision(),
                "Retry the request to generate another token id.");
    }

    static ErrorDetail credentialIsNotAToken() {
        return Errors.precondition(
                "the caller's credential is not a token that the registry has issued",
                "Renew a JWT at its issuer. To renew a workload certificate, run: omnirelay mesh bootstrap renew DIR");
    }

    static ErrorDetail tokenNotRenewable() {
        return Errors.precondition(
                "the caller's token is not renewable",
                "Have an administrator run: omnirelay mesh access tokens make-renewable ID");
    }

    static ErrorDetail tokenNeverExpires(AccessToken token) {
        return Errors.precondition(
                "token " + token.getId() + " does not expire", "Keep using the token. It needs no renewal.");
    }

    static ErrorDetail tokenExpired(AccessToken token) {
        return Errors.precondition(
                "token " + token.getId() + " has expired; it was valid until "
                        + Instant.ofEpochMilli(Times.unixMs(token.getExpiresAt())),
                "Issue a new token.");
    }

    static ErrorDetail renewalPeriodDiffers(AccessToken token) {
        return Errors.precondition(
                "token " + token.getId() + " is already renewable, and its renewal period cannot be changed",
                "Issue a new token with the period that you need.");
    }

    static ErrorDetail blockWithOtherFields() {
        return Errors.invalid(
                "binding.blocked",
                "a binding that blocks must have a principal, and no role, restriction or expiry",
                "Remove the other fields.");
    }

    static ErrorDetail blockBesideBinding(Binding binding) {
        return Errors.precondition(
                binding.getPrincipal() + " cannot be blocked while it has the binding " + binding.getId(),
                "Revoke its bindings first, or run: omnirelay mesh access end PRINCIPAL");
    }
}
