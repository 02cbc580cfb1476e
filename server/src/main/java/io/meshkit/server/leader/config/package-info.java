/**
 * The leader's work on config documents (docs/adr/coordination.md). It keeps the reports in which applications state which
 * version they have applied or rejected, and {@code ReleaseDriver} takes the steps of gradual releases from them.
 *
 * <p>Any node authorizes the caller, and the leader keeps the reports in memory. Invariants: a report is never written to
 * the Raft log, its rejection reason is never logged, and a principal can replace or remove only its own reports.
 */
@NullMarked
package io.meshkit.server.leader.config;

import org.jspecify.annotations.NullMarked;
