/** The commands for the audit history and events. */
@NullMarked
package io.omnirelay.cli.mesh.audit;

import org.jspecify.annotations.NullMarked;
