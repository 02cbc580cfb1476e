/**
 * Starts users' commands in the state in which the caller started this process, and tracks and stops their descendants
 * (ADR-0047). Locks, services, command checks and {@code --exec} hooks all use {@link
 * io.omnirelay.agent.process.ProcessTree}.
 *
 * <p>Arguments and variables need not be text. Within this package, a "raw" string has one character for each byte.
 */
@NullMarked
package io.omnirelay.agent.process;

import org.jspecify.annotations.NullMarked;
