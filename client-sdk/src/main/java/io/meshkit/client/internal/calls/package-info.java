/**
 * How a call reaches a node: attempts, the choice of node and transport, pauses, and TLS.
 *
 * <p>Not API. Used by the client and its watches. Invariant: a call has one attempt in flight at a time.
 */
@NullMarked
package io.meshkit.client.internal.calls;

import org.jspecify.annotations.NullMarked;
