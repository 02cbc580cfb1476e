/**
 * Early elections. A follower notices that the leader's process has died, has a majority confirm it, and starts an
 * election without waiting for the timeout (docs/adr/consistency.md).
 */
@NullMarked
package io.meshkit.raft.election;

import org.jspecify.annotations.NullMarked;
