/** What all commands share: global options, the context, the session with a quorum, and waiting. */
@NullMarked
package io.omnirelay.cli.common;

import org.jspecify.annotations.NullMarked;
