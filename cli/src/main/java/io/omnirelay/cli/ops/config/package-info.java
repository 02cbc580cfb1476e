/** Keeps local files current with config documents. */
@NullMarked
package io.omnirelay.cli.ops.config;

import org.jspecify.annotations.NullMarked;
