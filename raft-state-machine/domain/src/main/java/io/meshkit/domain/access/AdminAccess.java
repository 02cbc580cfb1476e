package io.meshkit.domain.access;

import static io.meshkit.domain.access.BindingKind.BINDING;

import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.IndexScans;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.options.Scope;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AccessToken;
import io.meshkit.v1.Binding;
import io.meshkit.v1.Permission;
import io.meshkit.v1.RegistryRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds the bindings that make administrators: they grant {@code mesh.admin} everywhere and without expiry. It also
 * computes until when somebody has a credential for one, for the quorum's status and for {@link EarlierLockoutCheck}.
 * Both assume that a SPIFFE id or a name with the prefix {@code jwt:} has a credential.
 */
public final class AdminAccess {
    /** The result of {@link #expiresAtMs} if admin access never expires. */
    public static final long NEVER_EXPIRES = Long.MAX_VALUE;
    /** The result of {@link #expiresAtMs} if nobody has admin access. */
    public static final long NONE = 0;

    private static final List<String> EXTERNAL_SUBJECT_PREFIXES = List.of("spiffe://", "jwt:");

    private AdminAccess() {}

    /**
     * A hypothetical change to access control, used to test whether it would lock out all administrators.
     *
     * @param binding the id of a removed binding, or empty
     * @param role the name of a role that no longer grants {@code mesh.admin}, or empty
     * @param token the id of a removed token, or empty
     * @param addedBinding an additional binding that grants {@code mesh.admin}, or null
     */
    record ProposedChange(
            String binding,
            String role,
            String token,
            @Nullable Binding addedBinding) {
        static final ProposedChange NOTHING = new ProposedChange("", "", "", null);

        static ProposedChange replacingBinding(String id, @Nullable Binding replacement) {
            return new ProposedChange(id, "", "", replacement);
        }

        static ProposedChange demotingRole(String name) {
            return new ProposedChange("", name, "", null);
        }

        static ProposedChange revokingToken(String id) {
            return new ProposedChange("", "", id, null);
        }
    }

    /** Returns when the last admin access expires: Unix ms, {@link #NEVER_EXPIRES} or {@link #NONE}. */
    public static long expiresAtMs(StoreView view, long timeMs) {
        long assumedMs = expiresAtMs(view, timeMs, ProposedChange.NOTHING);
        return assumedMs == NEVER_EXPIRES
                ? assumedMs
                : Administrator.findAll(view, timeMs, null).stream()
                        .mapToLong(Administrator::untilMs)
                        .reduce(assumedMs, Math::max);
    }

    static long expiresAtMs(StoreView view, long timeMs, ProposedChange change) {
        TreeSet<String> principals = new TreeSet<>();
        TreeSet<String> groups = new TreeSet<>();
        for (Binding binding : adminBindings(view, change)) {
            String subject = binding.hasGroup() ? binding.getGroup() : binding.getPrincipal();
            if (EXTERNAL_SUBJECT_PREFIXES.stream().anyMatch(subject::startsWith)) {
                return NEVER_EXPIRES;
            }
            (binding.hasGroup() ? groups : principals).add(subject);
        }
        return principals.isEmpty() && groups.isEmpty()
                ? NONE
                : latestTokenExpiry(view, timeMs, principals, groups, change.token());
    }

    private static long latestTokenExpiry(
            StoreView view, long timeMs, TreeSet<String> principals, TreeSet<String> groups, String excludedTokenId) {
        long latestExpiryMs = NONE;
        // Scans all token records, whose keys begin with this tag byte.
        byte[] from = {(byte) RowKeys.TOKEN};
        byte[] to = {(byte) (RowKeys.TOKEN + 1)};
        try (Cursor cursor = view.scan(Tables.RECORDS, from, to)) {
            while (latestExpiryMs < NEVER_EXPIRES && cursor.next()) {
                AccessToken token = Bytes.parse(AccessToken.parser(), cursor.value());
                boolean grantsAdmin = !token.getId().equals(excludedTokenId)
                        && isUnrestricted(token)
                        && (principals.contains(token.getPrincipal())
                                || token.getGroupsList().stream().anyMatch(groups::contains));
                long tokenExpiresAtMs = TokenKind.expiresAtMs(token);
                if (grantsAdmin && tokenExpiresAtMs > timeMs) {
                    latestExpiryMs = Math.max(latestExpiryMs, tokenExpiresAtMs);
                }
            }
        }
        return latestExpiryMs;
    }

    /** Returns true if a binding that grants full administrator access names the token's principal or one of its groups. */
    static boolean namesHolderOf(StoreView view, AccessToken token) {
        return adminBindings(view, ProposedChange.NOTHING).stream()
                .anyMatch(binding -> binding.hasGroup()
                        ? token.getGroupsList().contains(binding.getGroup())
                        : binding.getPrincipal().equals(token.getPrincipal()));
    }

    /** Returns true if any binding grants {@code mesh.admin} everywhere and without expiry. */
    public static boolean isBound(StoreView view) {
        return !adminBindings(view, ProposedChange.NOTHING).isEmpty();
    }

    /** Returns true if the binding, role or token may be one on which an administrator depends. */
    public static boolean mayDependOn(StoreView view, RegistryRecord record) {
        return switch (record.getRecordCase()) {
            case BINDING ->
                grantsFullAdmin(
                        record.getBinding(),
                        AccessResolver.permissions(view, record.getBinding().getRole()));
            case ROLE -> grantsFullAdmin(record.getRole().getPermissionsList());
            case TOKEN -> isUnrestricted(record.getToken()) && namesHolderOf(view, record.getToken());
            default -> false;
        };
    }

    /** Returns true if the token allows everything that its principal may do. */
    static boolean isUnrestricted(AccessToken token) {
        return token.getScopeMax() == Scope.SCOPE_UNSPECIFIED || token.getScopeMax() == Scope.SCOPE_ADMIN;
    }

    /** Returns the bindings that grant {@code mesh.admin} everywhere and without expiry. */
    static List<Binding> adminBindings(StoreView view, ProposedChange change) {
        List<Binding> bindings = new ArrayList<>();
        if (change.addedBinding() != null) {
            bindings.add(change.addedBinding());
        }
        for (String role : adminRoles(view)) {
            if (role.equals(change.role())) {
                continue;
            }
            for (String id : IndexScans.names(view, BindingKind.byRolePrefix(role))) {
                Binding binding = BINDING.get(view, BINDING.ref(id));
                if (binding != null
                        && !id.equals(change.binding())
                        && grantsFullAdmin(binding, AccessResolver.permissions(view, role))) {
                    bindings.add(binding);
                }
            }
        }
        return bindings;
    }

    private static List<String> adminRoles(StoreView view) {
        List<String> roles = new ArrayList<>();
        // The built-in role mesh.admin, followed by the custom roles that grant as much.
        roles.add(RpcRule.scopeName(Scope.SCOPE_ADMIN));
        RoleKind.ROLE.forEach(view, role -> {
            if (grantsFullAdmin(role.getPermissionsList())) {
                roles.add(role.getName());
            }
        });
        return roles;
    }

    static boolean grantsFullAdmin(Binding binding, List<Permission> permissions) {
        // The binding must not be limited to certain RPCs ("verbs"), in time, or to certain records (a "narrowing").
        return binding.getVerbsCount() == 0
                && !binding.hasExpiresAt()
                && Narrowing.fromBinding(binding) == null
                && grantsFullAdmin(permissions);
    }

    static boolean grantsFullAdmin(List<Permission> permissions) {
        return permissions.stream()
                .anyMatch(permission -> permission.getScope() == Scope.SCOPE_ADMIN && permission.getVerbsCount() == 0);
    }
}
