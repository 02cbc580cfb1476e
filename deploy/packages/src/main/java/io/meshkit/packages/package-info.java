/** The steps of {@code deploy/packages/build} that need a Java library. Nothing of this is shipped. */
@NullMarked
package io.meshkit.packages;

import org.jspecify.annotations.NullMarked;
