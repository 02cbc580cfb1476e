/**
 * What the calls of all transports have in common: their life cycle, and the memory that they share.
 *
 * <p>{@link io.omnirelay.transport.internal.call.AbstractCall} ends each call exactly once. Memory is charged to a
 * {@link io.omnirelay.transport.internal.call.SharedPool} by connection, because the caller's identity is not known yet.
 */
@NullMarked
package io.omnirelay.transport.internal.call;

import org.jspecify.annotations.NullMarked;
