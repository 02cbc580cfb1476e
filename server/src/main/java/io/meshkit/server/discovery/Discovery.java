package io.meshkit.server.discovery;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.Applied;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.peers.PeerKind;
import io.meshkit.domain.replication.RegionStates;
import io.meshkit.domain.services.ServiceKind;
import io.meshkit.raft.ApplyListener;
import io.meshkit.raft.Replica;
import io.meshkit.server.runtime.lifecycle.BackgroundLoop;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.RegionRow;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node's service discovery {@link Catalog}, the in-memory view of services and their endpoints that DNS and
 * xDS serve, up to date. The Raft apply thread notes which records have changed, and a background thread applies the
 * changes to the catalog and notifies a listener.
 *
 * <p>The catalog is inactive and empty, at no cost, until a service record exists or a client queries it. While the
 * store is incomplete, as during a restore, the catalog retains its previous contents. Thread-safe.
 */
public final class Discovery implements ApplyListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Discovery.class);

    /** The pause after each update, which coalesces bursts of changes. */
    private static final long PAUSE_MS = 10;

    private static final long RETRY_MS = 1_000;

    private final Replica replica;
    private final Catalog catalog = new Catalog();
    private final Object updateLock = new Object();
    private final BackgroundLoop loop = new BackgroundLoop("discovery", this::step);
    private CatalogChanges changes = new CatalogChanges();
    private volatile boolean active;
    private volatile boolean diverged;
    private volatile Consumer<Set<String>> listener = names -> {};

    public Discovery(Replica replica) {
        this.replica = replica;
    }

    /**
     * Starts the thread.
     *
     * @param changeListener receives the names of the services that may have changed, from one thread at a time
     */
    public Discovery start(Consumer<Set<String>> changeListener) {
        listener = changeListener;
        loop.start();
        return this;
    }

    public Catalog catalog() {
        return catalog;
    }

    /** Returns true from when this region is invalidated until the catalog has been rebuilt from valid records. */
    boolean hasDiverged() {
        return diverged;
    }

    /** Returns a store snapshot, for data that the catalog does not hold. The caller must close it. */
    StoreSnapshot snapshot() {
        return replica.snapshot();
    }

    @Override
    public void onApplied(long index, Applied applied) {
        if (active || applied.hasChange(change -> change.getKind().equals(ServiceKind.SERVICE.name()))) {
            recordChanges(applied);
        }
    }

    private synchronized void recordChanges(Applied applied) {
        changes.record(applied);
        if (!changes.isEmpty()) {
            notifyAll();
        }
    }

    @Override
    public void onStateReplaced(long index) {
        requestRebuild();
    }

    private synchronized void requestRebuild() {
        changes.rebuildAll = true;
        notifyAll();
    }

    private synchronized CatalogChanges takeChanges() {
        CatalogChanges pendingChanges = changes;
        changes = new CatalogChanges();
        return pendingChanges;
    }

    private synchronized void awaitChanges() throws InterruptedException {
        while (changes.isEmpty()) {
            wait();
        }
    }

    /**
     * Brings the catalog up to date with everything that this node has applied.
     *
     * @throws RegistryException if the store is incomplete and must not be served
     */
    void update() {
        synchronized (updateLock) {
            if (!active) {
                active = true;
                requestRebuild();
            }
            CatalogChanges pendingChanges = takeChanges();
            if (pendingChanges.isEmpty()) {
                return;
            }
            try {
                listener.accept(applyChanges(pendingChanges));
            } catch (RuntimeException e) {
                requestRebuild();
                throw e;
            }
        }
    }

    private Set<String> applyChanges(CatalogChanges pendingChanges) {
        try (StoreSnapshot view = replica.snapshot()) {
            StateMeta.checkNotRestoring(view).ifPresent(error -> {
                throw new RegistryException(error);
            });
            if (StateMeta.featureLevel(view) < FeatureLevel.OLDEST_SERVED) {
                throw RegistryException.of(
                        ErrorCode.NO_QUORUM,
                        "the quorum has not reached feature level " + FeatureLevel.OLDEST_SERVED + " yet",
                        "To see what it waits for, run: omnirelay quorum status");
            }
            RegionRow region = RegionStates.row(view);
            // Services and shards are replicated only with peers. Clusters always are, but an outdated cluster state is
            // no reason to withhold peers that no other region has.
            boolean peersReplicated = PeerKind.PEER.isReplicatedByDefault(region.getScope());
            if (peersReplicated && region.getRole() == RegionRole.REGION_ROLE_BACKFILLING) {
                throw RegistryException.precondition(
                        "this region cannot serve discovery, because it is still copying the primary's records",
                        "Retry later or in another region. For details, run: omnirelay mesh replication status");
            }
            if (peersReplicated && region.getRole() == RegionRole.REGION_ROLE_INVALIDATED) {
                diverged = true;
                throw RegistryException.precondition(
                        "this region cannot serve discovery, because its records have diverged from the primary's",
                        "Retry in another region. For details, run: omnirelay mesh replication status");
            }
            Set<String> changedServices = catalog.update(view, pendingChanges);
            diverged = false;
            return changedServices;
        }
    }

    private void step() throws InterruptedException {
        awaitChanges();
        Thread.sleep(tryUpdate() ? PAUSE_MS : RETRY_MS);
    }

    private boolean tryUpdate() {
        try {
            synchronized (updateLock) {
                if (!active) {
                    takeChanges();
                }
                // An inactive catalog has just discarded its changes, because update() rebuilds it in full on
                // activation.
                if (active || hasServiceRecords()) {
                    update();
                }
            }
            return true;
        } catch (RegistryException e) {
            LOG.debug("Failed to refresh services: {}", e.getMessage());
        } catch (RuntimeException e) {
            LOG.warn(
                    "Failed to refresh services; will retry. This node's xDS, DNS and Prometheus"
                            + " discovery may be out of date meanwhile. If this repeats, report it as a bug",
                    e);
        }
        return false;
    }

    private boolean hasServiceRecords() {
        try (StoreSnapshot view = replica.snapshot()) {
            return StateMeta.counts(view).stream()
                    .anyMatch(count -> count.getKind().equals(ServiceKind.SERVICE.name()) && count.getRecords() > 0);
        }
    }

    @Override
    public void close() throws InterruptedException {
        loop.closeAndWait(Long.MAX_VALUE);
    }
}
