/**
 * Automatic failover of clusters (groups of peers). The Raft leader runs a {@link io.meshkit.domain.failover.FailoverMonitor} and proposes what it
 * returns, and the state machine checks each failover again when it applies it. See docs/adr/coordination.md.
 */
@NullMarked
package io.meshkit.domain.failover;

import org.jspecify.annotations.NullMarked;
