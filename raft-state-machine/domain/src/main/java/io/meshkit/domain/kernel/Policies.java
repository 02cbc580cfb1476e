package io.meshkit.domain.kernel;

import com.google.protobuf.Message;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.PolicyRequirement;
import io.meshkit.v1.RecordVersion;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * The action policies that apply to a command's caller, for use in the state machine. Beyond the caller's permissions,
 * an action policy can require a reason, a change ticket or another person's approval for certain RPCs.
 *
 * <p>While a command stages (buffers) its changes, {@link #collectMatching} collects the ids of matching policies; the
 * other methods take those ids. Immutable.
 */
public interface Policies {
    /** No policy requires anything. */
    Policies NONE = new Policies() {
        @Override
        public void collectMatching(
                String rpcName, String commandRpcName, Subject subject, SortedSet<String> policyIds) {}

        @Override
        public void collectByEffect(
                String rpcName,
                @Nullable Message before,
                @Nullable Message after,
                Subject subject,
                SortedSet<String> policyIds) {}

        @Override
        public List<PolicyRequirement> requirements(SortedSet<String> policyIds, CommandContext context) {
            return List.of();
        }

        @Override
        public void consumeApproval(SortedSet<String> policyIds, CommandContext context) {}

        @Override
        public @Nullable ErrorDetail requestApproval(
                SortedSet<String> policyIds, List<RecordVersion> bases, CommandContext context) {
            return null;
        }
    };

    /** The properties of a changed record to which a policy can be limited. Those that the record lacks are empty. */
    record Subject(String namespace, String cluster, String document) {}

    /**
     * Adds the ids of the policies that apply to one change of a record.
     *
     * @param rpcName the RPC that makes the change
     * @param commandRpcName the RPC of the whole command, which differs in a transaction or a batch
     */
    void collectMatching(String rpcName, String commandRpcName, Subject subject, SortedSet<String> policyIds);

    /**
     * Adds the ids of the policies that name other RPCs, whose effect the change has.
     *
     * @param before the record before the change; null for a creation, or if the change concerns no single record
     */
    void collectByEffect(
            String rpcName,
            @Nullable Message before,
            @Nullable Message after,
            Subject subject,
            SortedSet<String> policyIds);

    /** Returns what these policies require of the command, and whether each requirement is met. */
    List<PolicyRequirement> requirements(SortedSet<String> policyIds, CommandContext context);

    /** Consumes the approval that the command names, if these policies require one. */
    void consumeApproval(SortedSet<String> policyIds, CommandContext context);

    /**
     * Stages a pending approval request for the context's mutation.
     *
     * @param bases the versions of the records from which the mutation starts
     * @param context a context with nothing staged, not even the command's own changes
     * @return an error if the approval cannot be requested, otherwise null
     */
    @Nullable
    ErrorDetail requestApproval(SortedSet<String> policyIds, List<RecordVersion> bases, CommandContext context);

    /** Resolves the action policies of a caller, which may require a reason, a ticket or an approval. */
    @FunctionalInterface
    public interface Source {
        /**
         * Returns the caller's policies.
         *
         * @param policyRevision the revision of the last policy change, or 0
         */
        Policies policiesFor(StoreView view, long policyRevision, Caller caller);
    }
}
