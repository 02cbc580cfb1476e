/** Compares the records of a file with the registry, and imports them. */
@NullMarked
package io.omnirelay.cli.ops.imports;

import org.jspecify.annotations.NullMarked;
