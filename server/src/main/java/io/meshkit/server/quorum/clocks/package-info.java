/**
 * Compares the clocks of the members, decides which time a node uses, and repairs log time, the timestamp of Raft
 * entries (docs/adr/state-machine.md).
 *
 * <p>A node uses the time that a majority of the voters uses. It accepts a jump of its system clock only if the other
 * members confirm the new time, if the jump has persisted on a majority, or if an administrator confirms it.
 */
@NullMarked
package io.meshkit.server.quorum.clocks;

import org.jspecify.annotations.NullMarked;
