/** Fails over to another region, and joins regions. */
@NullMarked
package io.omnirelay.cli.ops.regions;

import org.jspecify.annotations.NullMarked;
