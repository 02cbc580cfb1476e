/**
 * Limits on what one command and one log entry may cost (ADR-0039).
 *
 * <p>Called by the kernel. Invariant: a charge depends only on the command and on the rows that its handler asks for,
 * so it is the same on every member, whatever its store and its caches.
 */
@NullMarked
package io.meshkit.domain.budget;

import org.jspecify.annotations.NullMarked;
