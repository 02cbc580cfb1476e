/**
 * Raft membership at run time: the members' addresses, adding, removing and replacing members, and the start-up checks
 * of a node that is joining, rejoining or was removed.
 *
 * <p>Invariants: only the Raft configuration determines who is a member; the leader makes one change at a time; each
 * step is recorded in the journal before it is performed; a node id is never reused.
 */
@NullMarked
package io.meshkit.server.quorum.members;

import org.jspecify.annotations.NullMarked;
