package io.meshkit.server.wiring;

import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.raft.ReplicatedRegistry;
import io.meshkit.raft.StateFunction;
import io.meshkit.server.policy.PolicyRule;

/** The registry's state machine with the rules of this product: the same on every replica and for dry runs. */
public final class RegistryState {
    private RegistryState() {}

    /** What a replica applies. */
    public static StateFunction replicated() {
        return new ReplicatedRegistry(machine());
    }

    static RegistryStateMachine machine() {
        return new RegistryStateMachine(new PolicyRule());
    }
}
