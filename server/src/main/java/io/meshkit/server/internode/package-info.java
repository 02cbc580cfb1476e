/**
 * Calls among the members outside Raft: forwarding, read indexes, terms and checkpoints, over gRPC with mutual TLS
 * under the Raft CA.
 *
 * <p>Called by the replica and by {@code io.meshkit.server.verbs}. Invariant: both ends of every connection are nodes
 * of this quorum, proven by the SPIFFE id in their certificates; {@code NodeGate} decides what nodes that are not
 * members may call.
 */
@NullMarked
package io.meshkit.server.internode;

import org.jspecify.annotations.NullMarked;
