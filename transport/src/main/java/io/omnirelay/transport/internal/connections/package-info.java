/**
 * Decides which connections stay open when a server reaches its limits. The listeners add their connections, and the
 * application reports who has authenticated on each. Not public API.
 */
@NullMarked
package io.omnirelay.transport.internal.connections;

import org.jspecify.annotations.NullMarked;
