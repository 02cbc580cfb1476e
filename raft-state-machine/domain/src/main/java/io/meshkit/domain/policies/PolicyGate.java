package io.meshkit.domain.policies;

import io.meshkit.domain.kernel.Policies;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.storage.StoreView;

/**
 * Supplies the state machine with the action policies for each command, and caches them until one changes. An action
 * policy requires a reason, a change ticket or an approval for certain RPCs. Internal commands are exempt.
 *
 * <p>The cache is keyed by the revision of the last policy change, so each store needs its own instance. Not
 * thread-safe.
 */
public final class PolicyGate implements Policies.Source {
    private Policies cachedPolicies = Policies.NONE;
    private long cachedRevision;

    /** Returns the policies that apply to the caller. {@code policyRevision} is 0 if none was ever created. */
    @Override
    public Policies policiesFor(StoreView view, long policyRevision, Caller caller) {
        if (policyRevision == 0 || caller.isSystem()) {
            return Policies.NONE;
        }
        if (policyRevision != cachedRevision) {
            cachedPolicies = ActionPolicies.read(view);
            cachedRevision = policyRevision;
        }
        return cachedPolicies;
    }

    /** Reads the policies without a cache. May be called from any thread. */
    public static Policies readUncached(StoreView view, long policyRevision, Caller caller) {
        return new PolicyGate().policiesFor(view, policyRevision, caller);
    }
}
