/** Provides the commands of the test tools to the command line, which does not depend on them. */
@NullMarked
package io.omnirelay.tools;

import org.jspecify.annotations.NullMarked;
