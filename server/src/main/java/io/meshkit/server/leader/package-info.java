/** The work that only the Raft leader does, such as expiring leases and rebalancing shards. */
@NullMarked
package io.meshkit.server.leader;

import org.jspecify.annotations.NullMarked;
