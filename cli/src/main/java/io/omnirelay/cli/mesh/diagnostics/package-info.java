/** The commands that report on capacity, transports and the state of a node. */
@NullMarked
package io.omnirelay.cli.mesh.diagnostics;

import org.jspecify.annotations.NullMarked;
