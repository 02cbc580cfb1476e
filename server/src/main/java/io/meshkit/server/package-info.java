/**
 * The programs of the registry server. No other module imports it; docs/internals/architecture.md shows its packages.
 */
@NullMarked
package io.meshkit.server;

import org.jspecify.annotations.NullMarked;
