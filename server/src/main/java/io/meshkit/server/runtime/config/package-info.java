/**
 * The server's configuration: one table of settings, read from a file, the environment and flags, checked as a whole
 * before anything starts.
 *
 * <p>Used at the start of a process. Everything it hands out is immutable.
 */
@NullMarked
package io.meshkit.server.runtime.config;

import org.jspecify.annotations.NullMarked;
