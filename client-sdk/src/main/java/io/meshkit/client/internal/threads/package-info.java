/**
 * Where code runs and how time is measured: users' callbacks, observers and futures, the scheduler and the clock.
 *
 * <p>Not API. Used by all other parts of the SDK. Invariant: a callback that throws does not stop the client.
 */
@NullMarked
package io.meshkit.client.internal.threads;

import org.jspecify.annotations.NullMarked;
