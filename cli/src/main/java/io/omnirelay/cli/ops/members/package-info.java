/** Polls the members of a quorum, and restarts them one at a time. */
@NullMarked
package io.omnirelay.cli.ops.members;

import org.jspecify.annotations.NullMarked;
