/** The commands for leases and leader elections. */
@NullMarked
package io.omnirelay.cli.mesh.leases;

import org.jspecify.annotations.NullMarked;
