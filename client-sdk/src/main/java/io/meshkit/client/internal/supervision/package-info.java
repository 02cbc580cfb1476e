/**
 * The supervision of everything that runs until it is closed: its state, its retries, its log messages, and the calls
 * of the application's code (docs/adr/clients.md).
 *
 * <p>Not public API. A task never changes to a state with a problem without a warning in the log.
 */
@NullMarked
package io.meshkit.client.internal.supervision;

import org.jspecify.annotations.NullMarked;
