/**
 * Commits lease renewals and expiries to the replicated state. The Raft leader decides them with in-memory timers,
 * outside the state machine.
 *
 * <p>A decision made in one Raft term has no effect in another. An expiry or checkpoint has no effect if the lease has
 * changed since it was proposed, and a lease ends only once.
 */
@NullMarked
package io.meshkit.domain.leases;

import org.jspecify.annotations.NullMarked;
