package io.meshkit.server.api;

import io.meshkit.domain.StateMeta;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.StateRow;
import org.jspecify.annotations.Nullable;

/**
 * Caches the parsed state row, the store's metadata such as its current revision. Every read needs that row, and
 * parsing it costs as much as a record, so all reads between two writes share it. Thread-safe.
 */
final class StateRowCache {
    private volatile @Nullable CacheEntry cachedEntry;

    private record CacheEntry(Object contentId, StateRow row) {}

    /** Returns a view of the snapshot that uses the cached row. */
    StoreView wrap(StoreSnapshot snapshot) {
        // Snapshots with equal content ids have the same content.
        Object contentId = snapshot.contentId();
        CacheEntry entry = cachedEntry;
        if (entry == null || !entry.contentId().equals(contentId)) {
            entry = new CacheEntry(contentId, StateMeta.row(snapshot));
            cachedEntry = entry;
        }
        return StateMeta.withStateRow(snapshot, entry.row());
    }
}
