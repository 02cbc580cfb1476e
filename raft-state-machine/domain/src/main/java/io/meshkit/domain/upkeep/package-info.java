/** The maintenance commands that the Raft leader proposes, such as journal compaction. Clients cannot send them. */
@NullMarked
package io.meshkit.domain.upkeep;

import org.jspecify.annotations.NullMarked;
