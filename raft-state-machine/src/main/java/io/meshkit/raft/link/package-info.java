/** Links: connections without gRPC on which a leader reaches the followers that are up to date (ADR-0035). */
@NullMarked
package io.meshkit.raft.link;

import org.jspecify.annotations.NullMarked;
