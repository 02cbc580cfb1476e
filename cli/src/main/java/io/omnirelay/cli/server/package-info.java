/** Commands that act on individual running nodes. */
@NullMarked
package io.omnirelay.cli.server;

import org.jspecify.annotations.NullMarked;
