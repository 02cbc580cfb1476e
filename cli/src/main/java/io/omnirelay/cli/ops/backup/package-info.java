/** Saves and restores backups. */
@NullMarked
package io.omnirelay.cli.ops.backup;

import org.jspecify.annotations.NullMarked;
