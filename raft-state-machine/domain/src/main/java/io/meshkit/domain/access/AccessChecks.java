package io.meshkit.domain.access;

import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.LabelSelector;
import io.meshkit.options.Scope;
import io.meshkit.v1.Binding;
import io.meshkit.v1.Permission;
import io.meshkit.v1.Role;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Validates the records of role-based access control without reading the state: roles, which list permissions, and
 * bindings, which grant a role to a principal or group. The first error is stored in the given {@link Check}.
 *
 * <p>RPC names ("verbs") are checked only for syntax, because other versions may have other RPCs.
 */
public final class AccessChecks {
    private static final Pattern PLAIN_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@:/+=*-]{0,255}");
    private static final Pattern RPC_NAME = Pattern.compile("[A-Z][A-Za-z0-9]{0,63}");
    static final String BUILT_IN_ROLE_PREFIX = "mesh.";

    private AccessChecks() {}

    /** Returns true if a binding can name the principal. */
    public static boolean isPrincipal(String text) {
        // An asterisk marks a group, such as spiffe://mesh/*.
        return isGroup(text) && text.indexOf('*') < 0 && !Caller.isReserved(text);
    }

    /** Returns true if a binding can name the group. */
    public static boolean isGroup(String text) {
        return isPlainName(text) || ExternalNames.isValid(text);
    }

    static boolean isPlainName(String text) {
        return PLAIN_NAME.matcher(text).matches();
    }

    static void checkPrincipal(String field, String principal, Check check) {
        check.that(
                isPrincipal(principal),
                () -> Errors.invalid(
                        field,
                        "invalid principal " + Check.quote(principal),
                        "Use 1 to 256 letters, digits or the characters ._@:/+=-, starting with a letter or digit."
                                + " After a prefix such as jwt:, any visible character except * is allowed. The"
                                + " prefixes "
                                + String.join(" and ", Caller.RESERVED) + " are reserved."));
    }

    static void checkGroup(String field, String group, Check check) {
        check.that(
                isGroup(group),
                () -> Errors.invalid(
                        field,
                        "invalid group " + Check.quote(group),
                        "Use 1 to 256 letters, digits or the characters ._@:/+=*-, starting with a letter or digit."
                                + " After a prefix such as jwt:, any visible character is allowed."));
    }

    /** Checks a list of group names. Every valid principal name is also a valid group name. */
    public static void checkGroups(String field, List<String> groups, Check check) {
        check.atMost(DomainLimits.GROUPS_MAX, groups.size(), field, "elements");
        for (int i = 0; i < groups.size() && check.isClean(); i++) {
            checkGroup(field + "[" + i + "]", groups.get(i), check);
        }
    }

    private static void checkRpcNames(String field, List<String> verbs, Check check) {
        check.each(
                field,
                verbs.size(),
                i -> check.that(
                        RPC_NAME.matcher(verbs.get(i)).matches(),
                        () -> Errors.invalid(
                                field + "[" + i + "]",
                                "invalid verb " + Check.quote(verbs.get(i)),
                                "Specify the name of an RPC, such as CordonPeer.")));
    }

    static void checkRole(Role role, Check check) {
        check.id("role.name", role.getName())
                .that(
                        !role.getName().startsWith(BUILT_IN_ROLE_PREFIX),
                        () -> Errors.invalid(
                                "role.name",
                                "the name " + role.getName() + " is reserved for built-in roles",
                                "Choose a name that does not begin with '" + BUILT_IN_ROLE_PREFIX + "'."))
                .meta("role.meta", role.getMeta())
                .text("role.description", role.getDescription())
                .that(
                        role.getPermissionsCount() > 0,
                        () -> Errors.invalid(
                                "role.permissions", "the role has no permissions", "Specify at least one permission."))
                .atMost(DomainLimits.PERMISSIONS_MAX, role.getPermissionsCount(), "role.permissions", "elements");
        for (int i = 0; i < role.getPermissionsCount() && check.isClean(); i++) {
            Permission permission = role.getPermissions(i);
            String field = "role.permissions[" + i + "]";
            // Rejects an unset or unrecognized enum value.
            check.known(field + ".scope", permission.getScope());
            checkRpcNames(field + ".verbs", permission.getVerbsList(), check);
        }
    }

    private static void checkNamePattern(String field, String pattern, Check check) {
        check.id(field, pattern.endsWith("*") ? pattern.substring(0, pattern.length() - 1) : pattern);
    }

    /** Returns true if the binding names the built-in role for locks, or that of an access scope such as mesh.read. */
    static boolean hasBuiltInRole(Binding binding) {
        return LockRole.isBoundBy(binding) || RpcRule.scope(binding.getRole()) != Scope.SCOPE_UNSPECIFIED;
    }

    static void checkBinding(Binding binding, Check check) {
        check.optionalId("binding.id", binding.getId()).meta("binding.meta", binding.getMeta());
        switch (binding.getSubjectCase()) {
            case PRINCIPAL -> checkPrincipal("binding.principal", binding.getPrincipal(), check);
            case GROUP -> checkGroup("binding.group", binding.getGroup(), check);
            case SUBJECT_NOT_SET ->
                check.fail(Errors.invalid(
                        "binding.principal", "the binding has no subject", "Specify a principal or a group."));
        }
        if (binding.getBlocked()) {
            Blocks.check(binding, check);
            return;
        }
        // Checks that a binding has lock names if and only if it has the built-in role for locks.
        LockRole.check(binding, check);
        check.id("binding.role", binding.getRole())
                .that(
                        !binding.getRole().startsWith(BUILT_IN_ROLE_PREFIX) || hasBuiltInRole(binding),
                        () -> Errors.invalid(
                                "binding.role",
                                "there is no built-in role " + Check.quote(binding.getRole()),
                                "Use mesh.observe, mesh.read, mesh.operate, mesh.admin or a custom role."))
                .ids("binding.namespaces", binding.getNamespacesList())
                .ids("binding.clusters", binding.getClustersList())
                .ids("binding.peerRoles", binding.getPeerRolesList())
                .each(
                        "binding.configs",
                        binding.getConfigsCount(),
                        i -> checkNamePattern("binding.configs[" + i + "]", binding.getConfigs(i), check))
                .each("binding.locks", binding.getLocksCount(), i -> {
                    if (!binding.getLocks(i).equals("*")) {
                        checkNamePattern("binding.locks[" + i + "]", binding.getLocks(i), check);
                    }
                });
        LabelSelector.parse("binding.labelSelector", binding.getLabelSelector(), check);
        checkRpcNames("binding.verbs", binding.getVerbsList(), check);
    }
}
