/**
 * Keeps the outcomes that are stored for retries small, and charges them to their principals (ADR-0039).
 *
 * <p>Called by the kernel, from feature level 4 on.
 */
@NullMarked
package io.meshkit.domain.outcomes;

import org.jspecify.annotations.NullMarked;
