/**
 * The quorum's members at run time: their addresses, how one is added, removed or replaced, and what a node does that
 * wants to join or was removed.
 *
 * <p>Called by the RPCs, by the node port and at the start. Invariants: only the Raft configuration says who is a
 * member; the leader makes one change at a time; each step is in the journal before it is done; no id is used for a
 * second member.
 */
@NullMarked
package io.meshkit.server.members;

import org.jspecify.annotations.NullMarked;
