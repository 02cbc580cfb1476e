/**
 * Decides when a log entry, or a round of reads, may start before the previous one has completed
 * (docs/adr/consistency.md). These decisions affect only speed, never safety.
 */
@NullMarked
package io.meshkit.raft.pacing;

import org.jspecify.annotations.NullMarked;
