/**
 * Serves the RPCs of the API by their descriptors. {@link io.meshkit.server.api.Mutations} sends mutations to the
 * leader, {@link io.meshkit.server.api.Reads} serves reads locally, and the other packages register handlers for the
 * remaining RPCs.
 *
 * <p>Called by the transport, on a virtual thread per call, behind the interceptors of {@code security}. Invariants: a
 * mutation keeps one request id through all attempts; a read is never older than its level allows.
 */
@NullMarked
package io.meshkit.server.api;

import org.jspecify.annotations.NullMarked;
