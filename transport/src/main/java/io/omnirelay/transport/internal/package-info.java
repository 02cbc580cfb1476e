/**
 * Low-level helpers that several packages and modules share. They depend on no other package of the transport library.
 * They are not public API, and can change in any release.
 */
@NullMarked
package io.omnirelay.transport.internal;

import org.jspecify.annotations.NullMarked;
