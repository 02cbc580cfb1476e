/** Drains one peer, or a fleet batch by batch. */
@NullMarked
package io.omnirelay.cli.ops.drain;

import org.jspecify.annotations.NullMarked;
