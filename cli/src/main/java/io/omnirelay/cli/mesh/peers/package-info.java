/** The commands for peers and their versions. */
@NullMarked
package io.omnirelay.cli.mesh.peers;

import org.jspecify.annotations.NullMarked;
