/**
 * The operating system features that tests with real processes need: the available capabilities, and the sandbox of
 * namespaces for a run. Used by the runner and by nemeses; independent of the registry.
 *
 * <p>Invariant: nothing outside the sandbox is changed.
 */
@NullMarked
package io.meshkit.jepsen.os;

import org.jspecify.annotations.NullMarked;
