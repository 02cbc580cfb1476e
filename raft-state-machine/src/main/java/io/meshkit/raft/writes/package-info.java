/** Queues proposals and appends them to the log in batches. */
@NullMarked
package io.meshkit.raft.writes;

import org.jspecify.annotations.NullMarked;
