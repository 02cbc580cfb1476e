/** The agent of synthetic checks, which runs beside the mesh and only reads. */
@NullMarked
package io.omnirelay.cli.probe;

import org.jspecify.annotations.NullMarked;
