/** Binds the listeners that share a port number. Not public API. */
@NullMarked
package io.omnirelay.transport.internal.ports;

import org.jspecify.annotations.NullMarked;
