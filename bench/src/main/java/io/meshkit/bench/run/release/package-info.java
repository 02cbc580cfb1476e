/** Implements {@code bench release}, which measures how quickly a gradual release reaches a fleet. */
@NullMarked
package io.meshkit.bench.run.release;

import org.jspecify.annotations.NullMarked;
