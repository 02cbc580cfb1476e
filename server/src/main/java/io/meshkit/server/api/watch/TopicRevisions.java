package io.meshkit.server.api.watch;

import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Maps each watch topic to the newest revision that changed it, so that a watcher can skip revisions that cannot match
 * its filter. A topic is a string that names a record or a group of records, such as the shards of a namespace. Topics
 * are hashed into a fixed number of slots, and count as changed whenever another topic of their slot changes. One thread
 * may write while any number read.
 */
final class TopicRevisions {
    static final int SLOTS = 65_521;

    private final AtomicLongArray revisions = new AtomicLongArray(SLOTS);
    /** The topics of revisions up to this one are not known. */
    private volatile long forgottenRevision;

    void recordTopics(FeedItem item) {
        long revision = item.revision();
        item.topics().forEach(topic -> revisions.set(slot(topic), revision));
    }

    private static int slot(String topic) {
        return Math.floorMod(topic.hashCode(), SLOTS);
    }

    /** Forgets the topics of all revisions up to this one. */
    void forget(long revision) {
        forgottenRevision = revision;
    }

    /** Returns the newest revision that may have changed any of the topics. */
    long lastChanged(List<String> topics) {
        long newestRevision = -1;
        for (String topic : topics) {
            newestRevision = Math.max(newestRevision, revisions.get(slot(topic)));
        }
        return Math.max(newestRevision, forgottenRevision);
    }
}
