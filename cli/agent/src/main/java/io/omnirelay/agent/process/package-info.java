/**
 * Starts users' commands in the state in which the caller started this process, and tracks and stops their descendants
 * (docs/adr/clients.md). Locks, services, command checks and {@code --exec} hooks all use {@link
 * io.omnirelay.agent.process.ProcessTree}.
 *
 * <p>The JVM is a subreaper, so an orphan stays in the process table until the JVM reaps it. A scan that finds no
 * descendant therefore proves that there is none. On Linux, {@code /proc} must be that of the current PID namespace.
 * macOS has neither, and arguments that are not UTF-8 are refused there. An ignored SIGCHLD is not passed on, because
 * the JVM needs its children's exit codes.
 *
 * <p>Arguments and variables need not be text. Within this package, a "raw" string has one character for each byte.
 */
@NullMarked
package io.omnirelay.agent.process;

import org.jspecify.annotations.NullMarked;
