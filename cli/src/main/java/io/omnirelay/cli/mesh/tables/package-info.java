/** The tables and texts that show each kind of record. */
@NullMarked
package io.omnirelay.cli.mesh.tables;

import org.jspecify.annotations.NullMarked;
