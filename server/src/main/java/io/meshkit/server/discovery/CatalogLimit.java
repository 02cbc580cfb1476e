package io.meshkit.server.discovery;

import io.meshkit.domain.services.FairShares;
import io.meshkit.v1.Peer;
import io.meshkit.v1.Service;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies {@link FairShares} to the peers and service records of the {@link Catalog}. Thread-safe. */
final class CatalogLimit {
    static final String CATALOG_FULL_HINT =
            "Remove or shrink some peers or service records, or increase the node's heap.";

    private static final Logger LOG = LoggerFactory.getLogger(CatalogLimit.class);
    /** Starts the key of a service record. A peer's key is its id, which cannot contain a space. */
    private static final String SERVICE_PREFIX = "service ";

    private final long bytesMax;
    private final FairShares shares;
    private FairShares.@Nullable Eviction unloggedEviction;

    CatalogLimit(long bytesMax) {
        this.bytesMax = bytesMax;
        this.shares = new FairShares(bytesMax, ServiceMembers.EMPTY_BYTES);
    }

    /** Sets the size of a peer, and returns the records to drop. */
    synchronized CatalogChanges putPeer(String id, Peer peer, long bytes) {
        return toDrop(shares.put(id, peer.getMeta().getUpdatedBy(), peer.getRole(), bytes));
    }

    /** Like {@link #putPeer}. The name of the service counts as its role, as it does for access control. */
    synchronized CatalogChanges putService(Service service, long bytes) {
        return toDrop(shares.put(
                SERVICE_PREFIX + service.getName(), service.getMeta().getUpdatedBy(), service.getName(), bytes));
    }

    private CatalogChanges toDrop(List<FairShares.Eviction> evictions) {
        if (!evictions.isEmpty()) {
            unloggedEviction = evictions.getLast();
        }
        return records(evictions.stream().map(FairShares.Eviction::key).toList());
    }

    synchronized void removePeer(String id) {
        shares.remove(id);
    }

    synchronized void removeService(String name) {
        shares.remove(SERVICE_PREFIX + name);
    }

    synchronized boolean isServiceLeftOut(String name) {
        return shares.leftOutKeys().contains(SERVICE_PREFIX + name);
    }

    synchronized boolean isPeerLeftOut(String id) {
        return shares.leftOutKeys().contains(id);
    }

    synchronized int leftOutCount() {
        return shares.leftOutKeys().size();
    }

    synchronized CatalogChanges leftOut() {
        return records(shares.leftOutKeys());
    }

    synchronized CatalogChanges fittingAgain() {
        return records(shares.fittingAgain());
    }

    synchronized long bytes() {
        return shares.bytes();
    }

    private static CatalogChanges records(Collection<String> keys) {
        CatalogChanges records = new CatalogChanges();
        for (String key : keys) {
            if (key.startsWith(SERVICE_PREFIX)) {
                records.services.add(key.substring(SERVICE_PREFIX.length()));
            } else {
                records.peers.add(key);
            }
        }
        return records;
    }

    /** Says how many records of these roles are left out; empty if none is. */
    synchronized Optional<String> describeLeftOut(List<String> roles) {
        int count = roles.stream().mapToInt(shares::leftOutCount).sum();
        return count == 0 ? Optional.empty() : Optional.of(describe(count));
    }

    /** Logs one warning for all records that were dropped since the last call. */
    synchronized void logEvictions() {
        if (unloggedEviction != null) {
            LOG.warn(
                    "Discovery is incomplete: {}; {} uses the most memory, so its record {} was dropped. {}",
                    describe(leftOutCount()),
                    unloggedEviction.cause(),
                    unloggedEviction.key(),
                    CATALOG_FULL_HINT);
            unloggedEviction = null;
        }
    }

    private String describe(int count) {
        return "the discovery catalog has reached its limit of " + (bytesMax >> 20)
                + " MiB, so xDS, DNS and Prometheus omit " + count + (count == 1 ? " record" : " records");
    }
}
