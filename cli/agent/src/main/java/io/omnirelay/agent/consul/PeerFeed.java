package io.omnirelay.agent.consul;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.Watch;
import io.meshkit.client.WatchListener;
import io.meshkit.client.WatchSettings;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.WatchEvent;
import io.meshkit.v1.WatchEventType;
import io.meshkit.v1.WatchPeersRequest;
import io.meshkit.v1.WatchResponse;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Copies the messages of one watch into the {@link PeerCache}. Unlike an informer, it applies a new initial state in
 * place, so that the agent never holds two copies. Thread-safe.
 */
final class PeerFeed implements WatchListener, AutoCloseable {
    private final String filter;
    private final PeerCache cache;
    private final Consumer<Set<String>> onRolesChanged;
    private final CountDownLatch syncedOrEnded = new CountDownLatch(1);
    private final AtomicBoolean hasProgressed = new AtomicBoolean();

    /** The cached peers that the initial state has not listed so far. */
    private Set<String> unconfirmedIds = new HashSet<>();

    private @Nullable Watch watch;
    private volatile boolean ended;
    private volatile @Nullable RegistryException failure;

    PeerFeed(String filter, PeerCache cache, Consumer<Set<String>> onRolesChanged) {
        this.filter = filter;
        this.cache = cache;
        this.onRolesChanged = onRolesChanged;
    }

    /** Starts the watch, and waits for its initial state for as long as parts of it keep arriving. */
    void start(MeshKitClient client, Duration silenceMax) throws InterruptedException {
        WatchPeersRequest.Builder request = WatchPeersRequest.newBuilder().setRole(filter);
        request.getWatchBuilder().setOmitPrevious(true);
        synchronized (this) {
            watch = client.watch(
                    request.build(),
                    WatchSettings.DEFAULT.withNode(client.settings().node()),
                    this);
        }
        while (!syncedOrEnded.await(silenceMax.toMillis(), TimeUnit.MILLISECONDS)) {
            if (!hasProgressed.getAndSet(false)) {
                throw RegistryException.of(
                        ErrorCode.DEADLINE_EXCEEDED,
                        "timed out while loading the list of peers",
                        "To check the quorum, run: omnirelay quorum status");
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    boolean hasEnded() {
        return ended;
    }

    @Override
    public synchronized void onMessage(WatchResponse message) {
        if (ended) {
            return;
        }
        hasProgressed.set(true);
        Set<String> changedRoles = new HashSet<>();
        // Readers must not see half of a transaction, such as one that replaces a service's only peer.
        synchronized (cache) {
            apply(message, changedRoles);
        }
        if (!changedRoles.isEmpty()) {
            onRolesChanged.accept(changedRoles);
        }
        if (message.hasSynced()) {
            syncedOrEnded.countDown();
        }
    }

    private void apply(WatchResponse message, Set<String> changedRoles) {
        if (message.hasOpened()) {
            unconfirmedIds = cache.ids(filter);
        } else if (message.hasSynced()) {
            unconfirmedIds.forEach(id -> cache.remove(filter, id, changedRoles));
            unconfirmedIds = new HashSet<>();
        }
        for (RegistryRecord record : message.getState().getRecordsList()) {
            unconfirmedIds.remove(record.getPeer().getId());
            cache.put(filter, record.getPeer(), changedRoles);
        }
        for (WatchEvent event : message.getChange().getEventsList()) {
            if (event.getType() == WatchEventType.WATCH_EVENT_TYPE_PUT) {
                cache.put(filter, event.getRecord().getPeer(), changedRoles);
            } else {
                cache.remove(filter, event.getName(), changedRoles);
            }
        }
    }

    @Override
    public void onClosed(@Nullable RegistryException cause) {
        failure = cause;
        ended = true;
        syncedOrEnded.countDown();
    }

    /** Stops the watch. Its peers stay in the cache. */
    @Override
    public synchronized void close() {
        ended = true;
        if (watch != null) {
            watch.close();
        }
    }

    /** Stops the watch, and removes its peers from the cache. */
    void discard() {
        close();
        cache.ids(filter).forEach(id -> cache.remove(filter, id, new HashSet<>()));
    }
}
