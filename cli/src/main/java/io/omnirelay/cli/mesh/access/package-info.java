/** The commands for roles, bindings, tokens and teams. */
@NullMarked
package io.omnirelay.cli.mesh.access;

import org.jspecify.annotations.NullMarked;
