/** A replica of one member that keeps its log in memory. */
@NullMarked
package io.meshkit.raft.memory;

import org.jspecify.annotations.NullMarked;
