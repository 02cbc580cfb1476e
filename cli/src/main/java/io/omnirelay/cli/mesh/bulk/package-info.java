/** The commands that read or write many records: import, export, apply, diff and transact. */
@NullMarked
package io.omnirelay.cli.mesh.bulk;

import org.jspecify.annotations.NullMarked;
