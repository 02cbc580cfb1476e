package io.meshkit.domain.access;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.kernel.Authority;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.domain.validation.Errors;
import io.meshkit.options.Scope;
import io.meshkit.options.VerbKind;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.HeldRight;
import io.meshkit.v1.MutationOptions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * All permissions of one caller, resolved from its role bindings, and the authorization checks against them. Each
 * {@code check} method returns the error to send if access is denied, or null if it is allowed.
 *
 * <p>An {@link RpcRule} names the access scope that an RPC requires: observe, read, operate or admin, each of which
 * includes the earlier ones. A grant is the permission from one binding. It may be limited to certain RPCs (its verbs),
 * to certain records (its narrowing), or in time. The common case, an unrestricted scope that never expires, needs one
 * comparison. Immutable.
 */
public final class Grants implements Authority {
    private static final String WHOAMI_HINT = " To see what the bindings cover, run: omnirelay mesh whoami";

    private final Caller caller;
    private final Scope unrestrictedScope;
    private final List<Grant> restrictedGrants;
    private final List<Grant> allGrants;
    private final @Nullable String invalidReason;
    private final long credentialExpiresAtMs;

    private Grants(
            Caller caller,
            Scope unrestrictedScope,
            List<Grant> restrictedGrants,
            List<Grant> allGrants,
            @Nullable String invalidReason,
            long credentialExpiresAtMs) {
        this.caller = caller;
        this.unrestrictedScope = unrestrictedScope;
        this.restrictedGrants = restrictedGrants;
        this.allGrants = allGrants;
        this.invalidReason = invalidReason;
        this.credentialExpiresAtMs = credentialExpiresAtMs;
    }

    /**
     * Combines the grants of a valid credential.
     *
     * @param credentialExpiresAtMs {@link Long#MAX_VALUE} means never
     */
    static Grants of(Caller caller, List<Grant> grants, long credentialExpiresAtMs) {
        Scope unrestrictedScope = Scope.SCOPE_UNSPECIFIED;
        List<Grant> restrictedGrants = new ArrayList<>();
        for (Grant grant : grants) {
            if (grant.isUnrestricted()) {
                unrestrictedScope =
                        RpcRule.includes(unrestrictedScope, grant.scope()) ? unrestrictedScope : grant.scope();
            } else {
                restrictedGrants.add(grant);
            }
        }
        return new Grants(
                caller,
                unrestrictedScope,
                List.copyOf(restrictedGrants),
                List.copyOf(grants),
                null,
                credentialExpiresAtMs);
    }

    /** Returns the permissions of an invalid credential, which fail every check with the given reason. */
    static Grants invalid(Caller caller, String reason) {
        return new Grants(caller, Scope.SCOPE_UNSPECIFIED, List.of(), List.of(), reason, Long.MAX_VALUE);
    }

    /** Returns permissions with one unrestricted scope, for use while the state has no roles, bindings or tokens. */
    public static Grants globalScope(Caller caller, Scope scope) {
        return new Grants(caller, scope, List.of(), List.of(), null, Long.MAX_VALUE);
    }

    public Caller caller() {
        return caller;
    }

    /** Returns the widest scope that applies everywhere; UNSPECIFIED if there is none. */
    public Scope globalScope(long timeMs) {
        Scope widestScope = checkCredential(timeMs) == null ? unrestrictedScope : Scope.SCOPE_UNSPECIFIED;
        for (Grant grant : restrictedGrants) {
            if (grant.narrowing() == null && grant.verbs().isEmpty() && timeMs < grant.expiresAtMs()) {
                widestScope = RpcRule.includes(widestScope, grant.scope()) ? widestScope : grant.scope();
            }
        }
        return widestScope;
    }

    /** Returns true if the credential is valid, and has {@code mesh.admin} everywhere and without expiry. */
    boolean isPermanentAdministrator(long timeMs) {
        return unrestrictedScope == Scope.SCOPE_ADMIN && checkCredential(timeMs) == null;
    }

    /** Returns true if no binding names the caller. */
    public boolean isEmpty() {
        return allGrants.isEmpty();
    }

    /** Returns true if the caller may read some records, and change none. */
    public boolean isReadOnly(long timeMs) {
        return allGrants.stream()
                        .filter(grant -> timeMs < grant.expiresAtMs())
                        .mapToInt(grant -> grant.scope().getNumber())
                        .max()
                        .orElse(0)
                == Scope.SCOPE_READ_VALUE;
    }

    /** Returns the permissions that a reader would have if it could change what it may read. Only for simulations. */
    public Grants asWriter() {
        return invalidReason != null
                ? this
                : of(caller, allGrants.stream().map(Grant::asWriter).toList(), credentialExpiresAtMs);
    }

    /** Returns an error if the credential is invalid or has expired, otherwise null. */
    public @Nullable ErrorDetail checkCredential(long timeMs) {
        if (invalidReason == null && timeMs < credentialExpiresAtMs) {
            return null;
        }
        return Errors.of(
                ErrorCode.UNAUTHENTICATED,
                invalidReason == null ? "the credential of " + caller.principal() + " has expired" : invalidReason,
                "Authenticate with a valid token or certificate.");
    }

    /** Returns an error unless the caller may use the RPC on at least some records. */
    public @Nullable ErrorDetail checkAccess(RpcRule rule, long timeMs) {
        ErrorDetail credentialError = checkCredential(timeMs);
        if (credentialError != null) {
            return credentialError;
        }
        if (rule.openToAllCallers() || RpcRule.includes(unrestrictedScope, rule.scope())) {
            return null;
        }
        for (Grant grant : restrictedGrants) {
            if (grant.allows(rule, timeMs)) {
                return null;
            }
        }
        return Errors.of(
                ErrorCode.FORBIDDEN,
                caller.principal() + " may not use " + rule.rpcName(),
                "This RPC requires the scope " + RpcRule.scopeName(rule.scope())
                        + ", which an administrator can grant.");
    }

    /** Returns an error unless the caller may use the RPC on all records. */
    public @Nullable ErrorDetail checkAccessToAllRecords(RpcRule rule, long timeMs) {
        ErrorDetail error = checkAccess(rule, timeMs);
        if (error != null || rule.openToAllCallers() || RpcRule.includes(unrestrictedScope, rule.scope())) {
            return error;
        }
        for (Grant grant : restrictedGrants) {
            if (grant.narrowing() == null && grant.allows(rule, timeMs)) {
                return null;
            }
        }
        return limitedToSomeRecords(caller, rule);
    }

    /** Returns an error unless the caller may use the RPC on the target record. */
    public @Nullable ErrorDetail checkAccess(RpcRule rule, Target target, long timeMs) {
        ErrorDetail error = checkAccess(rule, timeMs);
        if (error != null || rule.openToAllCallers() || RpcRule.includes(unrestrictedScope, rule.scope())) {
            return error;
        }
        for (Grant grant : restrictedGrants) {
            if (grant.allows(rule, timeMs)
                    && (grant.narrowing() == null || grant.narrowing().covers(target))) {
                return null;
            }
        }
        return recordNotCovered(caller, rule);
    }

    @Override
    public @Nullable ErrorDetail checkAccess(Message operation, long timeMs) {
        RpcRule rule = RpcRule.of(operation);
        return rule == null ? internalOperation(caller, operation) : checkAccess(rule, timeMs);
    }

    @Override
    public @Nullable ErrorDetail checkAccessToAllRecords(Message operation, long timeMs) {
        RpcRule rule = RpcRule.of(operation);
        return rule == null ? internalOperation(caller, operation) : checkAccessToAllRecords(rule, timeMs);
    }

    @Override
    public <T extends Message> @Nullable ErrorDetail checkAccess(
            Message operation, RecordRef<T> ref, @Nullable T record, long timeMs) {
        RpcRule rule = RpcRule.of(operation);
        if (rule == null) {
            return internalOperation(caller, operation);
        }
        if (RpcRule.includes(unrestrictedScope, rule.scope())) {
            return checkCredential(timeMs);
        }
        ErrorDetail error = checkAccess(rule, ref, record, timeMs);
        return error == null
                ? null
                : naming(RequestedRecord.of(operation).filter(named -> named.covers(ref.name())), rule, error);
    }

    /** Replaces a refusal by one that names what the request has asked for. */
    private ErrorDetail naming(Optional<RequestedRecord> requested, RpcRule rule, ErrorDetail error) {
        return requested
                .filter(_ -> error.getCode().equals(ErrorCode.FORBIDDEN.name()))
                .map(named -> named.refusal(caller.principal(), rule))
                .orElse(error);
    }

    @Override
    public <T extends Message> @Nullable ErrorDetail checkAccessToSystemRecord(
            Message operation, RecordRef<T> ref, @Nullable T record, long timeMs) {
        RpcRule rule = RpcRule.of(operation);
        if (rule == null) {
            return internalOperation(caller, operation);
        }
        return checkAccessToSystemRecord(rule, ref, record, timeMs);
    }

    /** Returns an error unless the caller has admin scope on the record, which configures the registry itself. */
    public <T extends Message> @Nullable ErrorDetail checkAccessToSystemRecord(
            RpcRule rule, RecordRef<T> ref, @Nullable T record, long timeMs) {
        return checkAccess(rule.withScope(Scope.SCOPE_ADMIN), ref, record, timeMs) == null
                ? null
                : Errors.of(
                        ErrorCode.FORBIDDEN,
                        caller.principal() + " may not use " + rule.rpcName() + " on "
                                + ref.kind().name() + " " + ref.name() + ", which configures the registry itself",
                        "Use a credential with the scope mesh.admin.");
    }

    @Override
    public boolean isAdministrator(Message operation, long timeMs) {
        RpcRule rule = RpcRule.of(operation);
        return rule != null && checkAccessToAllRecords(rule.withScope(Scope.SCOPE_ADMIN), timeMs) == null;
    }

    @Override
    public <T extends Message> boolean canRead(RecordRef<T> ref, @Nullable T record, long timeMs) {
        return checkAccess(RpcRule.forGetRpc(ref.kind().name()), ref, record, timeMs) == null;
    }

    @Override
    public @Nullable ErrorDetail checkReferences(StoreView view, Message operation, long timeMs) {
        // Mutation options refer to another record only through a fencing token.
        if (operation instanceof MutationOptions options && options.getFencingToken() == 0) {
            return null;
        }
        return checkReferences(view, RpcRule.of(operation), operation, timeMs);
    }

    /** Returns an error unless the caller may refer to the other records that the request names. */
    public @Nullable ErrorDetail checkReferences(StoreView view, @Nullable RpcRule rule, Message request, long timeMs) {
        return rule != null && RpcRule.includes(unrestrictedScope, rule.scope())
                ? null
                : new ReferenceAuthorizer(view, this, rule, timeMs).authorize(request);
    }

    /** Returns true if one of the caller's valid bindings is limited to clusters that include this one. */
    boolean hasBindingForCluster(String id, long timeMs) {
        for (Grant grant : restrictedGrants) {
            Narrowing narrowing = grant.narrowing();
            if (timeMs < grant.expiresAtMs()
                    && narrowing != null
                    && narrowing.clusters().contains(id)) {
                return true;
            }
        }
        return false;
    }

    /** Returns true if a response about the namespace may reveal the peer as a candidate for its shards. */
    public boolean mayRevealPeer(StoreView view, RpcRule rule, String namespace, String id, long timeMs) {
        return new ReferenceAuthorizer(view, this, rule, timeMs).mayRevealPeer(namespace, id);
    }

    /**
     * Returns an error unless the caller may use the RPC on the record. If the record is missing, only its name can be
     * matched, so a caller whose bindings depend on other fields is denied and does not learn that it is missing.
     */
    @Override
    public <T extends Message> @Nullable ErrorDetail checkAccess(
            RpcRule rule, RecordRef<T> ref, @Nullable T record, long timeMs) {
        if (!Visibility.canBeNarrowed(ref.kind()) && rule.kind() == VerbKind.VERB_KIND_READ) {
            return checkAccessToAllRecords(rule, timeMs);
        }
        if (record != null) {
            return checkAccess(rule, Target.of(ref, record), timeMs);
        }
        if (checkAccessToAllRecords(rule, timeMs) == null) {
            return null;
        }
        for (Grant grant : restrictedGrants) {
            if (grant.allows(rule, timeMs)
                    && grant.narrowing() != null
                    && grant.narrowing().coversMissing(ref)) {
                return null;
            }
        }
        ErrorDetail error = checkAccess(rule, timeMs);
        return error != null ? error : recordNotCovered(caller, rule);
    }

    /** Returns an error unless the request can match only records that the caller's bindings cover. */
    public @Nullable ErrorDetail checkFilter(RpcRule rule, Message request, long timeMs) {
        ErrorDetail error = checkAccessToAllRecords(rule, timeMs);
        if (error == null || coversFilter(rule, request, timeMs)) {
            return null;
        }
        for (Grant grant : restrictedGrants) {
            if (checkCredential(timeMs) == null
                    && grant.allows(rule, timeMs)
                    && grant.narrowing() != null
                    && grant.narrowing().canBeFilterOf(request, rule)) {
                error = limitedToSomeRecords(caller, rule).toBuilder()
                        .setHint("Restrict the request to those records." + WHOAMI_HINT)
                        .build();
                break;
            }
        }
        return naming(RequestedRecord.of(request), rule, error);
    }

    /** Returns true if the request's own filter limits the response to records that the caller's bindings cover. */
    public boolean coversFilter(RpcRule rule, Message request, long timeMs) {
        for (Grant grant : restrictedGrants) {
            if (grant.allows(rule, timeMs)
                    && (grant.narrowing() == null || grant.narrowing().coversFilter(request, rule))) {
                return true;
            }
        }
        return false;
    }

    /** Returns the records that the caller's narrowed bindings cover for the RPC. */
    public Visibility visibility(RpcRule rule, long timeMs) {
        List<Narrowing> narrowings = new ArrayList<>();
        for (Grant grant : restrictedGrants) {
            if (grant.narrowing() != null && grant.allows(rule, timeMs)) {
                narrowings.add(grant.narrowing());
            }
        }
        return new Visibility(narrowings);
    }

    /** Returns the sorted ids of the caller's unexpired bindings; given a rule, only those that allow its RPC. */
    public List<String> bindingIds(@Nullable RpcRule rule, long timeMs) {
        TreeSet<String> ids = new TreeSet<>();
        for (Grant grant : allGrants) {
            if (rule == null ? timeMs < grant.expiresAtMs() : grant.allows(rule, timeMs)) {
                ids.add(grant.binding());
            }
        }
        return List.copyOf(ids);
    }

    /** Returns the permissions that one of the caller's bindings gives by itself. */
    public Grants ofBinding(String id) {
        return of(
                caller,
                allGrants.stream().filter(grant -> grant.binding().equals(id)).toList(),
                credentialExpiresAtMs);
    }

    /** Returns the caller's unexpired grants as API messages, sorted by binding. */
    public List<HeldRight> heldRights(long timeMs) {
        return allGrants.stream()
                .filter(grant -> timeMs < grant.expiresAtMs())
                .sorted(Comparator.comparing(Grant::binding))
                .map(Grant::toHeldRight)
                .toList();
    }

    @Override
    public boolean isBlocked(StoreView view, String principal) {
        return Blocks.isBlocked(view, principal);
    }

    private static ErrorDetail limitedToSomeRecords(Caller caller, RpcRule rule) {
        return Errors.of(
                ErrorCode.FORBIDDEN,
                caller.principal() + " may use " + rule.rpcName() + " only on the records that its role bindings cover",
                "This request needs wider access, which an administrator can grant." + WHOAMI_HINT);
    }

    private static ErrorDetail recordNotCovered(Caller caller, RpcRule rule) {
        return Errors.of(
                ErrorCode.FORBIDDEN,
                caller.principal() + " may not use " + rule.rpcName() + " on this record",
                "None of the caller's role bindings covers the record. An administrator can grant one that does.");
    }

    private static ErrorDetail internalOperation(Caller caller, Message operation) {
        return Errors.of(
                ErrorCode.FORBIDDEN,
                caller.principal() + " may not use the internal operation " + Requests.rpcName(operation),
                "Only the registry itself can run this operation. Use a public RPC.");
    }
}
