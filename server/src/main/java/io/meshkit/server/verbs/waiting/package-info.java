/**
 * How long a call may take, and how its thread waits for a result.
 *
 * <p>Called by everything that answers a call. Invariant: no wait outlasts the call's deadline or its caller.
 */
@NullMarked
package io.meshkit.server.verbs.waiting;

import org.jspecify.annotations.NullMarked;
