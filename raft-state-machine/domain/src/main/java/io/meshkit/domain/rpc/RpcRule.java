package io.meshkit.domain.rpc;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.Message;
import io.meshkit.options.Annotations;
import io.meshkit.options.Scope;
import io.meshkit.options.VerbKind;
import io.meshkit.v1.Command;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The authorization rule of one RPC (called a "verb" in the proto files), read from its annotation in the proto file.
 * Access scopes are ordered: observe, read, operate and admin each include the ones before.
 *
 * @param rpcName the RPC's name, for example CordonPeer
 * @param scope the access scope that the caller needs
 * @param kind how the RPC is served, for example as a read or a mutation
 * @param openToAllCallers true if the RPC concerns only the caller, so that every authenticated caller may use it
 */
public record RpcRule(String rpcName, Scope scope, VerbKind kind, boolean openToAllCallers) {
    /** The rule for reading the hashes of tokens, which also guards the hashes of purged content. */
    public static final RpcRule READ_HASHES =
            new RpcRule("ListCredentialHashes", Scope.SCOPE_ADMIN, VerbKind.VERB_KIND_READ, false);

    private static final List<String> NODE_SERVED_RECORD_RPCS = List.of("KeepAlive", "ListLeases");

    /** The rules of the mutations that clients may send, by full name of the request message. */
    private static final TreeMap<String, RpcRule> MUTATION_RULES = new TreeMap<>();

    static {
        for (FieldDescriptor field :
                Command.getDescriptor().getOneofs().getFirst().getFields()) {
            // Each field of the oneof in Command, the payload of the Raft log, is one kind of request.
            RpcRule rule = find(field.getMessageType());
            if (rule != null) {
                MUTATION_RULES.put(field.getMessageType().getFullName(), rule);
            }
        }
    }

    /** Returns the rule of the request's RPC, or null for an internal command that only the Raft leader may propose. */
    public static @Nullable RpcRule of(Message operation) {
        return MUTATION_RULES.get(operation.getDescriptorForType().getFullName());
    }

    /**
     * Returns true if the RPC concerns records but is served by a node outside the state machine. The node must then
     * check itself that the caller's role bindings give access to each record.
     */
    public boolean needsPerRecordCheck() {
        return NODE_SERVED_RECORD_RPCS.contains(rpcName);
    }

    public RpcRule withScope(Scope newScope) {
        return new RpcRule(rpcName, newScope, kind, openToAllCallers);
    }

    /** Returns the rule of the RPC that reads one record of the kind, such as GetPeer for {@code peer}. */
    public static RpcRule forGetRpc(String kind) {
        StringBuilder rpcName = new StringBuilder("Get");
        for (String word : kind.split("_", -1)) {
            rpcName.append(word.substring(0, 1).toUpperCase(Locale.ROOT)).append(word.substring(1));
        }
        return new RpcRule(rpcName.toString(), Scope.SCOPE_READ, VerbKind.VERB_KIND_READ, false);
    }

    /** Returns the names of the mutations that clients may send, sorted. */
    public static SortedSet<String> mutationNames() {
        TreeSet<String> rpcNames = new TreeSet<>();
        MUTATION_RULES.values().forEach(rule -> rpcNames.add(rule.rpcName()));
        return rpcNames;
    }

    /**
     * Reads the rule from the RPC's annotation.
     *
     * @throws IllegalStateException if the proto file has no complete rule
     */
    public static RpcRule of(MethodDescriptor method) {
        var rule = method.getOptions().getExtension(Annotations.rule);
        if (rule.getScope() == Scope.SCOPE_UNSPECIFIED || rule.getKind() == VerbKind.VERB_KIND_UNSPECIFIED) {
            throw new IllegalStateException(method.getFullName() + " has no rule with a scope and a kind");
        }
        return new RpcRule(method.getName(), rule.getScope(), rule.getKind(), rule.getSelf());
    }

    /** Returns the rule of the RPC that takes the request, or null. An RPC is in the same file as its request. */
    private static @Nullable RpcRule find(Descriptor request) {
        for (ServiceDescriptor service : request.getFile().getServices()) {
            for (MethodDescriptor method : service.getMethods()) {
                if (method.getInputType().equals(request)) {
                    return of(method);
                }
            }
        }
        return null;
    }

    /** Returns the name of the scope, for example {@code mesh.read} for {@code SCOPE_READ}. */
    public static String scopeName(Scope scope) {
        return "mesh." + scope.name().substring("SCOPE_".length()).toLowerCase(Locale.ROOT);
    }

    /** Returns the scope with that name; UNSPECIFIED if there is none. */
    public static Scope scope(String name) {
        for (Scope scope : Scope.values()) {
            if (scope != Scope.UNRECOGNIZED
                    && scope != Scope.SCOPE_UNSPECIFIED
                    && scopeName(scope).equals(name)) {
                return scope;
            }
        }
        return Scope.SCOPE_UNSPECIFIED;
    }

    /** Returns true if the held scope includes the needed one. Unknown scopes include nothing. */
    public static boolean includes(Scope heldScope, Scope requiredScope) {
        return heldScope != Scope.UNRECOGNIZED
                && requiredScope != Scope.UNRECOGNIZED
                && requiredScope != Scope.SCOPE_UNSPECIFIED
                && heldScope.getNumber() >= requiredScope.getNumber();
    }
}
