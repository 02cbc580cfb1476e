/** The commands for chaos experiments. */
@NullMarked
package io.omnirelay.cli.mesh.experiments;

import org.jspecify.annotations.NullMarked;
