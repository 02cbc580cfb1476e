package io.meshkit.domain.kernel;

import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.PolicyRequirement;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * What policies require of a command, beyond its caller's rights, in the state in which it is decided.
 *
 * <p>Immutable.
 */
public interface Policies {
    /** No policy requires anything. */
    Policies NONE = new Policies() {
        @Override
        public void find(String verb, String command, String namespace, String cluster, SortedSet<String> ids) {}

        @Override
        public List<PolicyRequirement> requirements(SortedSet<String> ids, CommandContext context) {
            return List.of();
        }

        @Override
        public void use(SortedSet<String> ids, CommandContext context) {}

        @Override
        public @Nullable ErrorDetail ask(SortedSet<String> ids, CommandContext context) {
            return null;
        }
    };

    /**
     * Adds the ids of the policies that apply to one change of a record.
     *
     * @param verb      the RPC that makes the change
     * @param command   the RPC of the whole command, which differs in a transaction or a batch
     * @param namespace of the record, or empty
     * @param cluster   of the record, or empty
     */
    void find(String verb, String command, String namespace, String cluster, SortedSet<String> ids);

    /** What these policies require of the command, and whether it is met; sorted by policy. */
    List<PolicyRequirement> requirements(SortedSet<String> ids, CommandContext context);

    /** Stages the end of the approval that the command uses, if these policies require one. */
    void use(SortedSet<String> ids, CommandContext context);

    /**
     * Stages the approval that these policies require for the context's mutation, for others to give.
     *
     * @param context with nothing staged, not even the command's own changes
     * @return why the approval cannot be requested, or null
     */
    @Nullable
    ErrorDetail ask(SortedSet<String> ids, CommandContext context);
}
