/** Starts, watches and stops the processes of a local quorum. */
@NullMarked
package io.omnirelay.cli.quorum.process;

import org.jspecify.annotations.NullMarked;
