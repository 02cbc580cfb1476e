/** The commands that save, inspect and restore backups. */
@NullMarked
package io.omnirelay.cli.mesh.backup;

import org.jspecify.annotations.NullMarked;
