/**
 * Watches that go on across connections, and the cache that an informer fills from one.
 *
 * <p>Not API. Used by the client and by informers. Invariant: a listener is called one message at a time, in order.
 */
@NullMarked
package io.meshkit.client.internal.watches;

import org.jspecify.annotations.NullMarked;
