/**
 * Acts for programs that have no SDK: checks their health, keeps them registered, and runs them under a lock. The
 * commands {@code mesh run}, {@code mesh agent} and {@code mesh lock} call it.
 */
@NullMarked
package io.omnirelay.agent.supervise;

import org.jspecify.annotations.NullMarked;
