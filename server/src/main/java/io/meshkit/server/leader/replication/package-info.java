/**
 * This node's side of asynchronous replication between regions. It reads the other regions as an ordinary client; the
 * decisions are made in {@link io.meshkit.domain.replication} (docs/adr/disaster-recovery.md).
 */
@NullMarked
package io.meshkit.server.leader.replication;

import org.jspecify.annotations.NullMarked;
