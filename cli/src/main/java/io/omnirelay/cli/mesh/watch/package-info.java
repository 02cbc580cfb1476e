/** Shows the events of a watch as lines, rows or a live table. */
@NullMarked
package io.omnirelay.cli.mesh.watch;

import org.jspecify.annotations.NullMarked;
