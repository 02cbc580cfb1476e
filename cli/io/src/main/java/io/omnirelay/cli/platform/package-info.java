/** What depends on the operating system. */
@NullMarked
package io.omnirelay.cli.platform;

import org.jspecify.annotations.NullMarked;
