/** Makes the programs start faster, mainly by training their AOT caches. */
@NullMarked
package io.omnirelay.cli.startup;

import org.jspecify.annotations.NullMarked;
