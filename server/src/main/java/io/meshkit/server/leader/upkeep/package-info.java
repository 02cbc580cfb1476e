/**
 * The Raft leader's periodic maintenance, such as initializing a new quorum and compacting the journal.
 *
 * <p>Every node runs it, but only the leader proposes. A late proposal of a former leader is harmless: it changes
 * nothing that the new leader would not change too.
 */
@NullMarked
package io.meshkit.server.leader.upkeep;

import org.jspecify.annotations.NullMarked;
