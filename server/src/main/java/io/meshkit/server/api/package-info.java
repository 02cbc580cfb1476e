/**
 * Binds the RPCs of the API to the registry by their descriptors. Mutations go to the leader, reads are served locally
 * at the requested consistency level, and a few RPCs concern the node itself.
 *
 * <p>Called by the transport, on a virtual thread per call, behind the interceptors of {@code io.meshkit.server.access}
 * and {@code io.meshkit.server.observe}. Invariants: a mutation keeps one request id through all attempts; a read is
 * never older than its level allows.
 *
 * <p>Subpackages: {@code leader} reaches the Raft leader, {@code waiting} handles deadlines, and {@code status} and
 * {@code capacity} report on the node.
 */
@NullMarked
package io.meshkit.server.api;

import org.jspecify.annotations.NullMarked;
