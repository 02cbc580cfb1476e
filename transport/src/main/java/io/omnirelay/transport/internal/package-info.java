/** Helpers that several packages and modules share. They are not public API, and can change in any release. */
@NullMarked
package io.omnirelay.transport.internal;

import org.jspecify.annotations.NullMarked;
