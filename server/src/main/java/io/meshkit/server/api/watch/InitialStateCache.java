package io.meshkit.server.api.watch;

import com.google.protobuf.ByteString;
import io.meshkit.domain.watch.WatchFilter;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/**
 * An LRU cache of encoded pages of watches' initial states (the matching records that a watch sends before any change),
 * so that watchers with the same filter do not each read and encode them. A page is also valid at other revisions, as
 * long as no change in between matches the filter. Thread-safe.
 */
final class InitialStateCache {
    /** An estimate of the memory that an entry takes besides its records. */
    private static final int ENTRY_BYTES = 512;

    private record Key(ByteString filter, ByteString afterKey) {
        Key(WatchFilter filter, byte[] afterKey) {
            this(ByteString.copyFrom(filter.hash()), ByteString.copyFrom(afterKey));
        }
    }

    private record Entry(long revision, InitialStatePage page) {
        long bytes() {
            return page.bytes() + ENTRY_BYTES;
        }
    }

    private final Feed feed;
    private final long bytesMax;
    /** The least recently used entry comes first. */
    private final LinkedHashMap<Key, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);

    private long bytes;
    private long revisionAtLastSweep;

    InitialStateCache(Feed feed, long bytesMax) {
        this.feed = feed;
        this.bytesMax = bytesMax;
    }

    /** Returns the cached page that follows the key at this revision, or null if it has to be read. */
    synchronized @Nullable InitialStatePage get(WatchFilter filter, byte[] afterKey, long revision) {
        Entry cachedEntry = entries.get(new Key(filter, afterKey));
        return cachedEntry != null && feed.isSameState(cachedEntry.revision(), revision, filter.topics())
                ? cachedEntry.page()
                : null;
    }

    /** Frees the pages that were already behind the newest revision at the last call, and may hold deleted records. */
    synchronized void sweep() {
        entries.values().removeIf(entry -> entry.revision() < revisionAtLastSweep);
        bytes = entries.values().stream().mapToLong(Entry::bytes).sum();
        revisionAtLastSweep = feed.newest();
    }

    synchronized void put(WatchFilter filter, byte[] afterKey, long revision, InitialStatePage page) {
        Entry newEntry = new Entry(revision, page);
        Entry oldEntry = entries.put(new Key(filter, afterKey), newEntry);
        bytes += newEntry.bytes() - (oldEntry == null ? 0 : oldEntry.bytes());
        while (bytes > bytesMax) {
            bytes -= entries.pollFirstEntry().getValue().bytes();
        }
    }
}
