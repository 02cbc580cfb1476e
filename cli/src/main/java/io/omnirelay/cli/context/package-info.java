/** The commands about the command line itself: its named contexts and its version. */
@NullMarked
package io.omnirelay.cli.context;

import org.jspecify.annotations.NullMarked;
