package io.meshkit.domain.access;

import static io.meshkit.domain.access.AccessEndKind.ACCESS_END;
import static io.meshkit.domain.access.BindingKind.BINDING;
import static io.meshkit.domain.access.RoleKind.ROLE;
import static io.meshkit.domain.access.TokenKind.TOKEN;
import static io.meshkit.domain.bootstrap.CertificateKind.CERTIFICATE;
import static io.meshkit.domain.bootstrap.RevocationKind.REVOCATION;

import com.google.protobuf.Timestamp;
import io.meshkit.domain.bootstrap.ReplicatedCertificates;
import io.meshkit.domain.rows.IndexScans;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.domain.validation.Times;
import io.meshkit.options.Scope;
import io.meshkit.storage.StorageException;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AccessEnd;
import io.meshkit.v1.AccessToken;
import io.meshkit.v1.Binding;
import io.meshkit.v1.Credential;
import io.meshkit.v1.Permission;
import io.meshkit.v1.Role;
import io.meshkit.v1.WorkloadCertificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Computes the permissions ({@link Grants}) of an authenticated caller. It checks that the caller's token or
 * certificate has not been revoked, finds the role bindings (as in Kubernetes RBAC) of its principal and groups, and
 * expands each binding's role into grants. A grant has a scope, which is an access level such as read or admin, capped
 * at the credential's maximum scope.
 */
public final class AccessResolver {
    private AccessResolver() {}

    /** Returns the caller's permissions. They do not depend on the time, and stay valid until access records change. */
    public static Grants resolve(StoreView view, Caller caller) {
        long expiresAtMs = caller.credential().getExpiresAtMs() == 0
                ? Long.MAX_VALUE
                : caller.credential().getExpiresAtMs();
        List<String> groups = caller.credential().getGroupsList();
        Scope scopeMax = orAdmin(caller.credential().getScopeMax());
        if (caller.credential().getMethod().isEmpty()) {
            // The command does not record the caller's authentication method.
            return Grants.invalid(caller, "the request does not record how its caller was authenticated");
        }
        if (caller.credential().getMethod().equals(Caller.TOKEN_METHOD)) {
            AccessToken token = token(view, caller);
            if (token == null) {
                return Grants.invalid(caller, "the token was revoked");
            }
            groups = token.getGroupsList();
            expiresAtMs = TokenKind.expiresAtMs(token);
            scopeMax = orAdmin(token.getScopeMax());
        }
        if (caller.credential().getMethod().equals(Caller.MTLS_METHOD) && isRevoked(view, caller)) {
            return Grants.invalid(caller, "certificate " + caller.credential().getId() + " was revoked");
        }
        List<Grant> grants = new ArrayList<>();
        if (caller.credential().getMethod().equals(Caller.JOIN_METHOD)) {
            return Grants.of(caller, grants, expiresAtMs);
        }
        if (Blocks.isBlocked(view, caller.principal())) {
            return Grants.invalid(caller, "the access of " + caller.principal() + " was ended");
        }
        AccessEnd end = laterEnd(view, caller);
        if (end != null) {
            return Grants.invalid(
                    caller,
                    "the credential may be older than the end of the access of " + caller.principal() + " at "
                            + Instant.ofEpochMilli(Times.unixMs(end.getEndedAt()))
                            + "; get a new one a minute or more after that time");
        }
        addGrants(view, BindingKind.byPrincipalPrefix(caller.principal()), scopeMax, grants);
        for (String group : new TreeSet<>(groups)) {
            addGrants(view, BindingKind.byGroupPrefix(group), scopeMax, grants);
        }
        return Grants.of(caller, grants, expiresAtMs);
    }

    /** Returns the end of access that the caller's JWT or certificate precedes, or null. Tokens are removed instead. */
    private static @Nullable AccessEnd laterEnd(StoreView view, Caller caller) {
        Credential credential = caller.credential();
        boolean isCertificate = credential.getMethod().equals(Caller.MTLS_METHOD);
        AccessEnd end = isCertificate || credential.getMethod().equals(Caller.JWT_METHOD)
                ? ACCESS_END.get(view, ACCESS_END.ref(caller.principal()))
                : null;
        if (end == null) {
            return null;
        }
        long endedAtMs = Times.unixMs(end.getEndedAt());
        WorkloadCertificate recorded =
                isCertificate ? CERTIFICATE.get(view, CERTIFICATE.ref(credential.getId())) : null;
        long issuedAtMs =
                recorded == null ? credential.getIssuedAtMs() : Times.unixMs(ReplicatedCertificates.joinedAt(recorded));
        // The operator of the machines must be able to restore the access of an administrator's certificate.
        boolean isRestored = isCertificate
                && Blocks.bindingsOf(view, caller.principal()).stream()
                        .map(Binding::getMeta)
                        .anyMatch(meta -> Caller.isReserved(meta.getUpdatedBy())
                                && Times.unixMs(meta.getUpdatedAt()) > endedAtMs);
        return issuedAtMs > endedAtMs || isRestored ? null : end;
    }

    /** Returns the caller's groups, from its token's record if it has one, otherwise from its credential. */
    public static List<String> groups(StoreView view, Caller caller) {
        AccessToken token = token(view, caller);
        return token == null ? caller.credential().getGroupsList() : token.getGroupsList();
    }

    private static Scope orAdmin(Scope scopeMax) {
        return scopeMax == Scope.SCOPE_UNSPECIFIED ? Scope.SCOPE_ADMIN : scopeMax;
    }

    /** Returns the record of the caller's token, or null if it was revoked or the caller uses another credential. */
    public static @Nullable AccessToken token(StoreView view, Caller caller) {
        if (!caller.credential().getMethod().equals(Caller.TOKEN_METHOD)) {
            return null;
        }
        AccessToken token = TOKEN.get(view, TOKEN.ref(caller.credential().getId()));
        return token != null && token.getPrincipal().equals(caller.principal()) ? token : null;
    }

    /**
     * Returns true if the caller's certificate was issued by the registry and is revoked. The SPIFFE id must match too,
     * because other issuers may use the same serial numbers.
     */
    private static boolean isRevoked(StoreView view, Caller caller) {
        WorkloadCertificate certificate =
                CERTIFICATE.get(view, CERTIFICATE.ref(caller.credential().getId()));
        return certificate != null
                && certificate.getSpiffeId().equals(caller.principal())
                && REVOCATION.findRevocation(view, certificate) != null;
    }

    private static long expiresAtMs(boolean hasExpiry, Timestamp expiresAt) {
        return hasExpiry ? Times.unixMs(expiresAt) : Long.MAX_VALUE;
    }

    private static void addGrants(StoreView view, byte[] indexPrefix, Scope scopeMax, List<Grant> grants) {
        for (String id : IndexScans.names(view, indexPrefix)) {
            Binding binding = BINDING.get(view, BINDING.ref(id));
            if (binding == null) {
                throw new StorageException("the store is inconsistent: an index refers to the missing binding " + id);
            }
            // A binding of the lock role that names no locks must grant nothing, rather than all locks.
            if (LockRole.lacksLocks(binding)) {
                continue;
            }
            for (Permission permission : permissions(view, binding.getRole())) {
                toGrant(binding, permission, scopeMax).ifPresent(grants::add);
            }
        }
    }

    /** Returns the permissions of a built-in or user-defined role; a role that no longer exists gives none. */
    static List<Permission> permissions(StoreView view, String name) {
        Scope builtInScope = RpcRule.scope(name);
        if (builtInScope != Scope.SCOPE_UNSPECIFIED) {
            return List.of(Permission.newBuilder().setScope(builtInScope).build());
        }
        if (name.equals(LockRole.NAME)) {
            return LockRole.PERMISSIONS;
        }
        Role role = ROLE.get(view, ROLE.ref(name));
        return role == null ? List.of() : role.getPermissionsList();
    }

    /**
     * Returns a grant for the RPCs (verbs) that both the permission and the binding allow, or empty if there are none.
     * An empty list of verbs means no restriction.
     */
    private static Optional<Grant> toGrant(Binding binding, Permission permission, Scope scopeMax) {
        TreeSet<String> verbs = new TreeSet<>(permission.getVerbsList());
        if (binding.getVerbsCount() > 0) {
            if (verbs.isEmpty()) {
                verbs.addAll(binding.getVerbsList());
            } else {
                verbs.retainAll(binding.getVerbsList());
                if (verbs.isEmpty()) {
                    return Optional.empty();
                }
            }
        }
        Scope scope = RpcRule.includes(scopeMax, permission.getScope()) ? permission.getScope() : scopeMax;
        return Optional.of(new Grant(
                binding.getId(),
                scope,
                List.copyOf(verbs),
                Narrowing.fromBinding(binding),
                expiresAtMs(binding.hasExpiresAt(), binding.getExpiresAt())));
    }
}
