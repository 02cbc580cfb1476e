/** Operations that take many calls. They know neither picocli nor the commands that start them. */
@NullMarked
package io.omnirelay.cli.ops;

import org.jspecify.annotations.NullMarked;
