/**
 * Detects the operating system features that fault tests need, from inside the {@link io.meshkit.process.Sandbox}
 * in which a test runs.
 */
@NullMarked
package io.meshkit.jepsen.os;

import org.jspecify.annotations.NullMarked;
