package io.meshkit.server.quorum.proposals;

import io.meshkit.raft.NodeId;
import io.meshkit.raft.Replica;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Notifies calls in flight when the known Raft leader changes, so that they can retry at the new leader.
 *
 * <p>All calls share one callback on {@link Replica#leaderChange}. A callback cannot be removed from a future, so one
 * per call would stay in memory until the next election. Thread-safe.
 */
public final class LeaderEvents {
    private final Replica replica;
    private final Set<Runnable> listeners = ConcurrentHashMap.newKeySet();

    public LeaderEvents(Replica replica) {
        this.replica = replica;
        subscribe();
    }

    private void subscribe() {
        replica.leaderChange().whenComplete((done, failure) -> {
            if (failure == null) {
                // Subscribe again first, so that no change is missed while the listeners run.
                subscribe();
                listeners.forEach(Runnable::run);
            }
        });
    }

    /** Unregisters the listener when closed. */
    interface Registration extends AutoCloseable {
        @Override
        void close();
    }

    /** Registers a listener. To catch a concurrent change, check {@link #leader} afterwards. */
    Registration onChange(Runnable listener) {
        // A new object, so that the same listener can be registered twice.
        Runnable wrapper = () -> listener.run();
        listeners.add(wrapper);
        return () -> listeners.remove(wrapper);
    }

    Optional<NodeId> leader() {
        return replica.leader();
    }
}
