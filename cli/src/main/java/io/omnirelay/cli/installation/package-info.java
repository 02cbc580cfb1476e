/** Locates the installed distribution, its programs and their ahead-of-time (AOT) caches. */
@NullMarked
package io.omnirelay.cli.installation;

import org.jspecify.annotations.NullMarked;
