/**
 * Records which members joined and left the quorum, for the audit history and so that no id is used twice. The current
 * members are in the Raft configuration, not here.
 *
 * <p>Written by the leader around each change of the Raft configuration: before a member joins or leaves, and after.
 */
@NullMarked
package io.meshkit.domain.members;

import org.jspecify.annotations.NullMarked;
