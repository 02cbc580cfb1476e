/**
 * Fault injection experiments on a running quorum. Only one runs at a time, each needs a confirmation code to start,
 * and each has a fixed duration.
 */
@NullMarked
package io.meshkit.domain.experiments;

import org.jspecify.annotations.NullMarked;
