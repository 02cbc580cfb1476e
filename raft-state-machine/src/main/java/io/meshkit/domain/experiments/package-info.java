/** Experiments: one at a time, confirmed, and with an end. */
@NullMarked
package io.meshkit.domain.experiments;

import org.jspecify.annotations.NullMarked;
