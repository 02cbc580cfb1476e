/** The commands for clusters, replication and failover. */
@NullMarked
package io.omnirelay.cli.mesh.clusters;

import org.jspecify.annotations.NullMarked;
