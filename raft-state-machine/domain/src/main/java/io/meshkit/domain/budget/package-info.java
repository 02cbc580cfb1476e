/**
 * Limits on the work that one command and one Raft log entry may cause in the state machine
 * (docs/adr/state-machine.md).
 *
 * <p>A cost depends only on the command and on the rows that its handler reads, so it is the same on every member,
 * whatever its storage engine and caches.
 */
@NullMarked
package io.meshkit.domain.budget;

import org.jspecify.annotations.NullMarked;
