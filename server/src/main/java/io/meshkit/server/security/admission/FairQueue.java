package io.meshkit.server.security.admission;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A queue that serves client identities in round-robin order, so that one with many waiting elements cannot starve the
 * others. The elements of one identity stay in FIFO order. Not thread-safe.
 */
final class FairQueue<T> {
    /** Each identity's elements. The first identity is served next. */
    private final SequencedMap<String, SequencedSet<T>> queues = new LinkedHashMap<>();

    private int size;

    int size() {
        return size;
    }

    void add(String identity, T element) {
        if (queues.computeIfAbsent(identity, name -> new LinkedHashSet<>()).add(element)) {
            size++;
        }
    }

    /** Does nothing if the element is not in the queue. */
    void remove(String identity, T element) {
        SequencedSet<T> identityQueue = queues.get(identity);
        if (identityQueue != null && identityQueue.remove(element)) {
            size--;
            if (identityQueue.isEmpty()) {
                queues.remove(identity);
            }
        }
    }

    /** Removes the next element of the first identity that is eligible, or returns null if there is none. */
    @Nullable
    T removeNext(Predicate<String> eligible) {
        for (Map.Entry<String, SequencedSet<T>> entry : queues.entrySet()) {
            if (eligible.test(entry.getKey())) {
                SequencedSet<T> identityQueue = entry.getValue();
                queues.remove(entry.getKey());
                T next = identityQueue.removeFirst();
                size--;
                if (!identityQueue.isEmpty()) {
                    queues.putLast(entry.getKey(), identityQueue);
                }
                return next;
            }
        }
        return null;
    }

    /** Returns an upper bound on the number of elements served before a new one of this identity. */
    long maxElementsAhead(String identity) {
        SequencedSet<T> identityQueue = queues.get(identity);
        // Each other identity gets at most one turn for each of this one's.
        return Math.min(size, (long) queues.size() * (1 + (identityQueue == null ? 0 : identityQueue.size())));
    }
}
