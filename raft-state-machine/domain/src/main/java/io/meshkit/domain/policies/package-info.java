/**
 * Action policies, which require a reason, a change ticket or an approval for certain mutations, and the RPCs that
 * manage policies and approvals.
 *
 * <p>Called by {@link io.meshkit.domain.RegistryStateMachine} for every command. Invariants: a policy acknowledged at
 * revision r applies to every change after r; no policy applies to the registry's own commands.
 */
@NullMarked
package io.meshkit.domain.policies;

import org.jspecify.annotations.NullMarked;
