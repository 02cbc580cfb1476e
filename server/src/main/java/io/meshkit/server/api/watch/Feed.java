package io.meshkit.server.api.watch;

import io.meshkit.domain.watch.WatchFilter;
import io.meshkit.v1.AuditEntry;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The ring buffer of the newest revisions of the journal (the stored history of changes), which all of a node's
 * watchers read from. It is limited by count and by bytes; a watcher that is further behind reads the store instead.
 *
 * <p>It also tracks the last revision of each topic, an index key derived from a changed record, so that watchers can
 * skip irrelevant revisions. A watch's topics are a list of groups, and a revision can match only if it has a topic
 * from every group.
 *
 * <p>The buffered revisions are contiguous and end at {@link #newestRevision}. Thread-safe.
 */
final class Feed {
    /** An entry and its encoded forms take up to this many times its size on the heap. */
    static final int HEAP_PER_BYTE = 4;

    /** What the buffer keeps while few changes arrive. */
    static final int QUIET_BYTES_MAX = 256 << 10;

    private final int revisionsMax;
    private final LongSupplier bytesMax;
    /** Indexed by revision modulo its length. Read without the lock, so that no reader holds up the apply thread. */
    private final AtomicReferenceArray<@Nullable FeedItem> ring;

    private final ArrayDeque<BufferedItem> itemsOldestFirst = new ArrayDeque<>();
    private final TopicRevisions topicRevisions = new TopicRevisions();
    private long bytes;
    private long recentBytes;
    private volatile long newestRevision;

    private record BufferedItem(FeedItem item, long bytes) {}

    Feed(int revisionsMax, LongSupplier bytesMax) {
        this.revisionsMax = revisionsMax;
        this.bytesMax = bytesMax;
        this.ring = new AtomicReferenceArray<>(revisionsMax);
    }

    /** Returns the newest applied revision, whether or not it is buffered; 0 if none is known. */
    long newest() {
        return newestRevision;
    }

    /**
     * Appends an entry.
     *
     * @param weight the bytes that it counts for against the limit
     * @param isWatched if false, it saves the work of finding its topics, and counts as a change of every topic
     */
    synchronized void add(AuditEntry entry, long weight, boolean isWatched) {
        BufferedItem buffered = new BufferedItem(new FeedItem(entry), weight);
        FeedItem item = buffered.item();
        if (item.revision() <= newestRevision) {
            return; // The buffer has already skipped past this revision.
        }
        if (item.revision() != newestRevision + 1) {
            clear();
            // The topics of the missed revisions are unknown, so treat every topic as changed in them.
            topicRevisions.forget(item.revision() - 1);
        }
        itemsOldestFirst.addLast(buffered);
        ring.set(slot(item.revision()), item);
        bytes += buffered.bytes();
        recentBytes += buffered.bytes();
        long byteLimit = bytesMax.getAsLong();
        while (itemsOldestFirst.size() > revisionsMax || (bytes > byteLimit && itemsOldestFirst.size() > 1)) {
            dropOldest();
        }
        // Update the topics first: a thread that sees the new revision must also see its topics.
        if (isWatched) {
            topicRevisions.recordTopics(item);
        } else {
            topicRevisions.forget(item.revision());
        }
        newestRevision = item.revision();
    }

    /** Drops all but this many of the newest revisions. */
    synchronized void trim(int revisions) {
        while (itemsOldestFirst.size() > revisions) {
            dropOldest();
        }
    }

    /** Frees the revisions of an earlier burst, if little was added since the last call. */
    synchronized void shrinkIfQuiet() {
        while (recentBytes <= QUIET_BYTES_MAX && bytes > QUIET_BYTES_MAX && itemsOldestFirst.size() > 1) {
            dropOldest();
        }
        recentBytes = 0;
    }

    private void dropOldest() {
        BufferedItem oldest = itemsOldestFirst.removeFirst();
        bytes -= oldest.bytes();
        ring.compareAndSet(slot(oldest.item().revision()), oldest.item(), null);
    }

    /**
     * Returns true if no revision from this one on can match the topics. Revisions may be added concurrently, so the
     * caller must read {@link #newestRevision} before the call, and rely on the result only up to that revision.
     */
    boolean hasNoMatchSince(long revision, List<List<String>> topics) {
        for (List<String> group : topics) {
            if (topicRevisions.lastChanged(group) < revision) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns true if a watch with these topics is known to see the same records at both revisions. A restore skips
     * revisions without journal entries, which counts as a change of every topic.
     */
    boolean isSameState(long firstRevision, long secondRevision, List<List<String>> topics) {
        return firstRevision == secondRevision
                || (Math.max(firstRevision, secondRevision) <= newestRevision
                        && hasNoMatchSince(Math.min(firstRevision, secondRevision) + 1, topics));
    }

    /**
     * Empties the buffer and continues after this revision. Called when the store has reached the revision without
     * passing the entries to {@link #add}. Every topic then counts as changed at that revision.
     */
    synchronized void skipTo(long revision) {
        if (revision > newestRevision) {
            clear();
            topicRevisions.forget(revision);
            newestRevision = revision;
        }
    }

    private void clear() {
        itemsOldestFirst.forEach(buffered -> ring.set(slot(buffered.item().revision()), null));
        itemsOldestFirst.clear();
        bytes = 0;
    }

    /** Returns the item of the revision, or null if it is not buffered. */
    @Nullable
    FeedItem get(long revision) {
        FeedItem item = ring.get(slot(revision));
        return item != null && item.revision() == revision ? item : null;
    }

    /** Returns false only if the revision is buffered and lacks a topic that the filter requires. */
    boolean mayConcern(long revision, WatchFilter filter) {
        FeedItem item = get(revision);
        return item == null || filter.mayMatch(item.topics());
    }

    /**
     * Returns the topics of the revisions in {@code (afterRevision, lastRevision]}, or null if some are not buffered.
     */
    @Nullable
    Set<String> topics(long afterRevision, long lastRevision) {
        Set<String> topics = new HashSet<>();
        for (long revision = afterRevision + 1; revision <= lastRevision; revision++) {
            FeedItem item = get(revision);
            if (item == null) {
                return null;
            }
            topics.addAll(item.topics());
        }
        return topics;
    }

    synchronized long bytes() {
        return bytes;
    }

    synchronized int size() {
        return itemsOldestFirst.size();
    }

    private int slot(long revision) {
        return (int) (revision % revisionsMax);
    }
}
