package io.meshkit.server.api.compat;

import io.meshkit.v1.WatchResponse;
import java.util.List;

/**
 * Translates the messages of one {@code meshkit.v1} watch, in order, into those of the legacy OmniRelay control API.
 * Implementations may be stateful and need not be thread-safe.
 *
 * @param <R> the legacy response type
 */
@FunctionalInterface
interface WatchTranslator<R> {
    /** Returns the zero or more legacy messages for one watch message. */
    List<R> translate(WatchResponse message);
}
