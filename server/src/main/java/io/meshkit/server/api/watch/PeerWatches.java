package io.meshkit.server.api.watch;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.Multiset;
import com.google.protobuf.Message;
import io.meshkit.v1.WatchPeersRequest;

/** Counts the open watches that follow a group of peers, which is how the SDK's clients follow a service. Thread-safe. */
public final class PeerWatches {
    /** A watch with a role has no label selector here, because it follows that role's service in any case. */
    public record Selection(String principal, String role, String labelSelector) {}

    private final Multiset<Selection> open = HashMultiset.create();

    /** Counts the watch if it is of that kind, and returns what ends that. Run the result only once. */
    Runnable add(Message request, String principal) {
        if (!(request instanceof WatchPeersRequest peers)
                || !peers.getId().isEmpty()
                || (peers.getRole().isEmpty() && peers.getLabelSelector().isBlank())) {
            return () -> {};
        }
        Selection selection =
                new Selection(principal, peers.getRole(), peers.getRole().isEmpty() ? peers.getLabelSelector() : "");
        synchronized (this) {
            open.add(selection);
        }
        return () -> remove(selection);
    }

    private synchronized void remove(Selection selection) {
        open.remove(selection);
    }

    public synchronized Multiset<Selection> snapshot() {
        return ImmutableMultiset.copyOf(open);
    }
}
