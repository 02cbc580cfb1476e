/**
 * The reports in which applications state which version of a config document they have applied or rejected
 * (docs/adr/coordination.md).
 *
 * <p>Any node authorizes the caller, and the leader keeps the reports in memory. Invariants: nothing here writes to the
 * Raft log or logs a rejection reason, and a principal can replace or remove only its own reports.
 */
@NullMarked
package io.meshkit.server.leader.reports;

import org.jspecify.annotations.NullMarked;
