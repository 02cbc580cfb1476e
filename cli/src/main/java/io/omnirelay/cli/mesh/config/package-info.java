/** The commands for config documents. */
@NullMarked
package io.omnirelay.cli.mesh.config;

import org.jspecify.annotations.NullMarked;
