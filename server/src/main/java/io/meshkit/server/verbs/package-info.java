/**
 * The RPCs of the contract, bound to the registry by their descriptors: mutations go to the leader, reads are answered
 * here at the requested level, and a few RPCs are about the node itself.
 *
 * <p>Called by the transport, on a virtual thread per call, behind the interceptors of {@code io.meshkit.server.access}
 * and {@code io.meshkit.server.observe}. Invariants: a mutation keeps one request id through all attempts; a read is
 * never older than its level allows.
 *
 * <p>Inner packages: {@code leader} reaches the quorum's leader, {@code waiting} keeps deadlines, {@code status} and
 * {@code capacity} report on the node. The classes that run or inspect an RPC stay together here, so that their entry
 * points need not be public.
 */
@NullMarked
package io.meshkit.server.verbs;

import org.jspecify.annotations.NullMarked;
