/**
 * Test applications that use the SDK with its defaults, as a user's would. None of their calls may fail while the
 * registry's nodes are restarted or replaced gracefully.
 *
 * <p>The runner also starts them with the SDK of an earlier version, so they may use only the API of the last release
 * (docs/reference/compatibility.md).
 */
@NullMarked
package io.meshkit.jepsen.application;

import org.jspecify.annotations.NullMarked;
