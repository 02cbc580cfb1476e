/** Compares the records of files with the registry, imports or applies them, and prunes named sets. */
@NullMarked
package io.omnirelay.cli.ops.plan;

import org.jspecify.annotations.NullMarked;
