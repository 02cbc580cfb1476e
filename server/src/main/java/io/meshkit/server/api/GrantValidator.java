package io.meshkit.server.api;

import io.meshkit.api.NameSuggester;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.options.Scope;
import io.meshkit.server.runtime.calls.PreprocessedRequest;
import io.meshkit.server.runtime.calls.Principal;
import io.meshkit.v1.Binding;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.Permission;
import io.meshkit.v1.PutRoleRequest;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Validates roles and role bindings before they enter the Raft log. Unless the request sets {@code force}, it rejects
 * those that would have no effect: their "verbs" name unknown RPCs, or they are limited to namespaces or clusters
 * although those RPCs act on records that have none. It also rejects a token's secret in place of a name.
 *
 * <p>The state machine cannot do this: members of different versions know different RPCs and would disagree, and a
 * secret must not reach the log.
 */
final class GrantValidator {
    private static final int NAME_CHARS_MAX = 64;

    /** Matches the registry's own tokens of every kind, and JWTs. */
    private static final Pattern SECRET = Pattern.compile("(?:mkt|mkj|mkr)_\\S{16,}|ey[A-Za-z0-9_-]+\\.ey\\S+");

    private static final Map<String, Rpc> RPCS_BY_NAME = new TreeMap<>();

    static {
        Contract.rpcs().forEach(rpc -> RPCS_BY_NAME.put(rpc.name(), rpc));
    }

    private GrantValidator() {}

    /**
     * Rejects a name that looks like a token's secret.
     *
     * @throws RegistryException INVALID_REQUEST, without repeating the secret
     */
    static void requireNoSecret(String field, String name) {
        if (SECRET.matcher(name).matches()) {
            throw RegistryException.invalidField(
                    field,
                    field + " is the secret of a token, not a name",
                    "Specify the token's principal instead, and revoke the token if others may have seen its secret. To"
                            + " find the principal, run: omnirelay mesh access tokens list");
        }
    }

    static void validateBinding(GrantAccessRequest request) {
        Binding binding = request.getBinding();
        requireNoSecret("binding.principal", binding.getPrincipal());
        requireNoSecret("binding.group", binding.getGroup());
        if (!request.getForce()) {
            requireKnown("binding.verbs", binding.getVerbsList());
            requireEffective(binding);
        }
    }

    static PreprocessedRequest validateRole(PutRoleRequest request, Principal principal) {
        for (int i = 0; i < request.getRole().getPermissionsCount() && !request.getForce(); i++) {
            Permission permission = request.getRole().getPermissions(i);
            String field = "role.permissions[" + i + "].verbs";
            requireKnown(field, permission.getVerbsList());
            requireScope(field, permission.getVerbsList(), permission.getScope());
        }
        return new PreprocessedRequest(request);
    }

    private static void requireKnown(String field, List<String> rpcNames) {
        for (String rpc : rpcNames) {
            if (!RPCS_BY_NAME.containsKey(rpc)) {
                throw RegistryException.invalidField(
                        field, "unknown RPC " + truncate(rpc), suggestRpc(rpc, RPCS_BY_NAME.keySet()));
            }
        }
    }

    /** Rejects the list unless the access scope permits at least one of its RPCs. */
    private static void requireScope(String field, List<String> rpcNames, Scope scope) {
        if (!rpcNames.isEmpty() && rpcNames.stream().noneMatch(rpc -> RpcRule.includes(scope, scope(rpc)))) {
            String firstRpcName = rpcNames.getFirst();
            throw RegistryException.invalidField(
                    field,
                    "the scope " + RpcRule.scopeName(scope) + " does not include " + firstRpcName,
                    firstRpcName + " needs " + RpcRule.scopeName(scope(firstRpcName))
                            + ". Use that scope, or list other RPCs.");
        }
    }

    private static Rpc rpcNamed(String rpc) {
        return Objects.requireNonNull(RPCS_BY_NAME.get(rpc));
    }

    private static Scope scope(String rpc) {
        return rpcNamed(rpc).scope();
    }

    /**
     * Rejects a binding whose RPCs are all outside its built-in role, or that is limited to namespaces or clusters
     * although all its RPCs act on records without them.
     */
    private static void requireEffective(Binding binding) {
        List<String> rpcNames = binding.getVerbsList();
        Scope builtInRoleScope = RpcRule.scope(binding.getRole());
        if (builtInRoleScope != Scope.SCOPE_UNSPECIFIED) {
            requireScope("binding.verbs", rpcNames, builtInRoleScope);
        }
        if (binding.getNamespacesCount() > 0) {
            requireAttribute("binding.namespaces", rpcNames, RecordKind::hasNamespace, "namespace");
        }
        if (binding.getClustersCount() > 0) {
            requireAttribute("binding.clusters", rpcNames, RecordKind::hasCluster, "cluster");
        }
    }

    /** Rejects the RPCs if all act on kinds of records that lack the attribute, such as a namespace. */
    private static void requireAttribute(
            String field, List<String> rpcNames, Predicate<RecordKind<?>> hasAttribute, String attribute) {
        if (!rpcNames.isEmpty()
                && rpcNames.stream()
                        .allMatch(rpc -> rpcNamed(rpc)
                                .recordKind()
                                .filter(hasAttribute.negate())
                                .isPresent())) {
            throw RegistryException.invalidField(
                    field,
                    field + " would match nothing, because the records of " + String.join(", ", rpcNames) + " have no "
                            + attribute,
                    "Restrict the binding in another way, for example by labels, or set force (--force in the CLI) if"
                            + " this is intended.");
        }
    }

    static String suggestRpc(String name, Collection<String> knownRpcs) {
        return NameSuggester.closest(name, knownRpcs)
                .map(suggestion -> "Did you mean " + suggestion + "?")
                .orElse("Use an RPC name from the API reference, for example CordonPeer.");
    }

    static String truncate(String name) {
        return name.length() > NAME_CHARS_MAX ? name.substring(0, NAME_CHARS_MAX) + "…" : name;
    }
}
