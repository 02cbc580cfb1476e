/**
 * Compares the clocks of the members, decides which time a node uses, and repairs log time (ADR-0004).
 *
 * <p>A node uses the time that a majority of the voters uses. It follows a jump of its system clock only if the others
 * confirm the new time, if the jump has lasted on a majority, or if an administrator confirms it.
 */
@NullMarked
package io.meshkit.server.timekeeping;

import org.jspecify.annotations.NullMarked;
