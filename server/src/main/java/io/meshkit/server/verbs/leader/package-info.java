/**
 * What any node needs from the quorum's leader, across elections: a place in the log for a command, and an index to
 * read at.
 *
 * <p>Called by mutations, reads and the node's own upkeep; knows no RPC. Invariants: a command is forwarded at most
 * once per attempt; a read joins only a round that starts after it.
 */
@NullMarked
package io.meshkit.server.verbs.leader;

import org.jspecify.annotations.NullMarked;
