package io.meshkit.server.node;

import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.raft.ReplicatedRegistry;
import io.meshkit.raft.StateFunction;
import io.meshkit.server.api.policy.PolicyRule;

/**
 * Creates the registry's state machine, and adds the one rule that the domain module does not contain: the validation
 * of the config document that holds the transport policy. All replicas, dry runs and the recovery tool use this
 * factory, so that they accept and reject the same commands.
 */
public final class RegistryState {
    private RegistryState() {}

    /** Returns the state machine in the form that a Raft replica applies. */
    public static StateFunction replicated() {
        return new ReplicatedRegistry(machine());
    }

    static RegistryStateMachine machine() {
        return new RegistryStateMachine(new PolicyRule());
    }
}
