/**
 * The admission pipeline, which decides when a client's call runs and what the node holds for it. A call passes these
 * stages in order, over any transport; {@code docs/operations/capacity.md} describes what clients see.
 *
 * <ol>
 *   <li>{@link io.meshkit.server.security.admission.CallPriorities} orders the calls that wait for the CPU.
 *   <li>After the access check, {@link io.meshkit.server.security.admission.Admission} charges the call to its identity's
 *       account. The call's {@link io.meshkit.server.security.admission.Permit} records every charge.
 *   <li>Mutations and expensive reads wait in a {@link io.meshkit.server.security.admission.TurnQueue}. {@link
 *       io.meshkit.server.security.admission.ConnectionBurst} then lets the registrations of a starting fleet share log entries.
 *   <li>The responses are charged until the client has received them.
 * </ol>
 *
 * <p>Invariants: a refused call has changed nothing and says when to try again, and a call that has ended holds nothing.
 */
@NullMarked
package io.meshkit.server.security.admission;

import org.jspecify.annotations.NullMarked;
