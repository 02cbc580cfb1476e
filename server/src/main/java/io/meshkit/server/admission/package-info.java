/**
 * How much of the node one caller may use, over any transport: rate and concurrency per identity, concurrency of all
 * calls together, a share of it reserved for keep-alives and administration, and a queue for lists.
 *
 * <p>Called by the endpoints for every call that has passed the access check, so what is counted is an authenticated
 * identity. Invariant: a refused call has not begun, and says when to try again.
 */
@NullMarked
package io.meshkit.server.admission;

import org.jspecify.annotations.NullMarked;
