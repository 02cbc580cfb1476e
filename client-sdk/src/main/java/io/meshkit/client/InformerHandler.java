package io.meshkit.client;

import com.google.protobuf.Message;
import io.meshkit.api.RegistryException;
import org.jspecify.annotations.Nullable;

/**
 * Is notified of changes to an informer's cache, one call at a time, in order, after the cache shows them. Applying the
 * calls to an empty map yields the contents of the cache. Must not call {@link Informer#awaitSynced}. Exceptions that
 * it throws are logged; the informer and its other handlers continue.
 */
public interface InformerHandler<T extends Message> {
    default void added(String name, T record) {}

    default void updated(String name, T before, T after) {}

    /** Deleted, or changed so that it does not match the filter any more. */
    default void deleted(String name, T before) {}

    /** The cache is complete as of the revision: first, and after each resync. */
    default void synced(long revision) {}

    /** The cache is about to be compared with a fresh state; until then it holds what it held. */
    default void resync(ResyncReason reason) {}

    /**
     * The last call.
     *
     * @param failure null if the informer was closed
     */
    default void closed(@Nullable RegistryException failure) {}
}
