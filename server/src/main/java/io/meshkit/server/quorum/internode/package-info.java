/**
 * The member-to-member RPCs outside Raft, such as forwarding, read indexes and checkpoint transfer. They use gRPC on
 * the node port, with mutual TLS under the Raft CA.
 *
 * <p>{@code MemberCalls} makes them. Invariant: both ends of every connection are nodes
 * of this quorum, proven by the SPIFFE id in their certificates; {@code NodeGate} decides what non-members may call.
 */
@NullMarked
package io.meshkit.server.quorum.internode;

import org.jspecify.annotations.NullMarked;
