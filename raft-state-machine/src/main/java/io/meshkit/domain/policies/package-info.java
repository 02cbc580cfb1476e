/**
 * Policies, which require more of mutations than their callers' rights, and the RPCs that change them.
 *
 * <p>Called by {@link io.meshkit.domain.RegistryStateMachine} for every command. Invariants: a policy acknowledged at
 * revision r applies to every change after r; no policy applies to the registry's own commands.
 */
@NullMarked
package io.meshkit.domain.policies;

import org.jspecify.annotations.NullMarked;
