/** The commands that all kinds of record share, and the lookup of names for completion and suggestions. */
@NullMarked
package io.omnirelay.cli.mesh.records;

import org.jspecify.annotations.NullMarked;
