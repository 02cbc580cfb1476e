/**
 * Reaches the Raft leader from any node, across elections, to propose a command or obtain a read index.
 *
 * <p>Invariants: a command is forwarded at most once per attempt, and a read uses only a read index that was requested
 * after the read began.
 */
@NullMarked
package io.meshkit.server.quorum.proposals;

import org.jspecify.annotations.NullMarked;
