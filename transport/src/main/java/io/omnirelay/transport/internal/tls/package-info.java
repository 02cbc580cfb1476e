/** TLS helpers that several modules share: reading PEM files, and queueing a server's handshakes. Not public API. */
@NullMarked
package io.omnirelay.transport.internal.tls;

import org.jspecify.annotations.NullMarked;
