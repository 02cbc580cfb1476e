package io.meshkit.server.api;

import io.meshkit.api.RegistryException;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.v1.PutActionPolicyRequest;
import java.util.SortedSet;
import java.util.stream.Collectors;

/**
 * Validates an action policy (a rule that requires a reason, a ticket or an approval for certain mutations) before it
 * enters the Raft log. It rejects a policy that names an unknown mutation, and so would silently not apply.
 *
 * <p>The state machine cannot do this, because members of different versions would decide differently.
 */
public final class ActionPolicyValidator {
    private ActionPolicyValidator() {}

    static void validate(PutActionPolicyRequest request) {
        SortedSet<String> mutations = RpcRule.mutationNames();
        for (int i = 0; i < request.getActionPolicy().getVerbsCount(); i++) {
            String rpcName = request.getActionPolicy().getVerbs(i);
            // A policy lists RPC names ("verbs"), which may end in the wildcard *.
            boolean matchesMutation = rpcName.endsWith("*")
                    ? mutations.stream().anyMatch(rpc -> rpc.startsWith(rpcName.substring(0, rpcName.length() - 1)))
                    : mutations.contains(rpcName);
            if (rpcName.equals("EndAccess")) {
                throw RegistryException.invalidField(
                        "actionPolicy.verbs[" + i + "]",
                        "no policy applies to EndAccess, because nothing may delay it",
                        "Remove it from the list.");
            }
            if (!matchesMutation) {
                throw RegistryException.invalidField(
                        "actionPolicy.verbs[" + i + "]",
                        Contract.rpcs().stream().anyMatch(rpc -> rpc.name().equals(rpcName))
                                ? rpcName + " is not a mutation of records, so policies do not apply to it"
                                : "unknown mutation " + GrantValidator.truncate(rpcName),
                        suggestMutations(rpcName, mutations));
            }
        }
    }

    private static String suggestMutations(String name, SortedSet<String> mutations) {
        String prefix = name.substring(0, Math.min(3, name.length()));
        String similarNames =
                mutations.stream().filter(rpc -> rpc.startsWith(prefix)).collect(Collectors.joining(", "));
        return "Use an RPC name from the API reference, for example "
                + (similarNames.isEmpty() ? "DrainPeer" : similarNames) + ".";
    }
}
