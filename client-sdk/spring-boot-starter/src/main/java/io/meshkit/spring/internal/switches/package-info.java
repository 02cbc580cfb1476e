/** The property that turns the starter off. This package is not public API. */
@NullMarked
package io.meshkit.spring.internal.switches;

import org.jspecify.annotations.NullMarked;
