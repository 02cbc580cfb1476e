package io.meshkit.server.api.watch;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The watchers of one dispatcher thread, indexed by topic, so that a change is offered only to those that it can match.
 * A topic is an index key derived from a changed record. A filter has one group of topics for each of its conditions,
 * and a change can match only if it has a topic from every group. Thread-safe.
 */
final class Watchers {
    private final Set<Watcher> allWatchers = new LinkedHashSet<>();
    private final SetMultimap<String, Watcher> byTopic = LinkedHashMultimap.create();

    /** A volatile copy of {@code allWatchers.isEmpty()}, so that Raft's apply thread need not wait for the lock. */
    private volatile boolean empty = true;

    synchronized void add(Watcher watcher) {
        allWatchers.add(watcher);
        // Indexing one group is enough. The least crowded one avoids a topic that all filters share, such as env=prod.
        Collections.min(watcher.filter().topics(), Comparator.comparingInt(this::count))
                .forEach(topic -> byTopic.put(topic, watcher));
        empty = false;
    }

    private int count(List<String> topics) {
        return topics.stream().mapToInt(topic -> byTopic.get(topic).size()).sum();
    }

    synchronized void remove(Watcher watcher) {
        allWatchers.remove(watcher);
        watcher.filter().topics().forEach(group -> group.forEach(topic -> byTopic.remove(topic, watcher)));
        empty = allWatchers.isEmpty();
    }

    boolean isEmpty() {
        return empty;
    }

    synchronized List<Watcher> all() {
        return new ArrayList<>(allWatchers);
    }

    /** Returns the watchers that a change with these topics can match. A watcher may be listed more than once. */
    synchronized List<Watcher> matching(Set<String> topics) {
        List<Watcher> candidates = new ArrayList<>();
        for (String topic : topics) {
            candidates.addAll(byTopic.get(topic));
        }
        return candidates;
    }
}
