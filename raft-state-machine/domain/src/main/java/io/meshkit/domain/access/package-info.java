/**
 * Role-based access control: roles, bindings and tokens, and the permissions that they give a caller.
 *
 * <p>{@link io.meshkit.domain.RegistryStateMachine} checks every command before it takes effect, and the server checks
 * incoming requests and reads. A caller's permissions depend only on the state, its credential and the time. A grant
 * whose limits cannot be evaluated for a record does not apply to it. Only the Raft leader can act as the system.
 */
@NullMarked
package io.meshkit.domain.access;

import org.jspecify.annotations.NullMarked;
