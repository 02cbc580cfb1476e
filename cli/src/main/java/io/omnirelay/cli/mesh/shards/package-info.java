/** The commands for shards, workers and rebalancing. */
@NullMarked
package io.omnirelay.cli.mesh.shards;

import org.jspecify.annotations.NullMarked;
