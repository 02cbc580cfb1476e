package io.meshkit.server.discovery;

import io.meshkit.domain.Applied;
import io.meshkit.domain.shards.ShardKind;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.RecordChange;
import java.util.HashSet;
import java.util.Set;

/**
 * Collects the peers, services, clusters and shard namespaces that have changed since the service discovery
 * {@link Catalog} was last updated, so that only the affected services are resolved again. A change to cross-region
 * replication requests a full rebuild. Not thread-safe.
 */
final class CatalogChanges {
    final Set<String> peers = new HashSet<>();
    final Set<String> services = new HashSet<>();
    final Set<String> namespaces = new HashSet<>();
    final Set<String> clusters = new HashSet<>();
    boolean rebuildAll;

    /** Adds the changes of one applied Raft log entry. */
    void record(Applied appliedEntry) {
        rebuildAll |= appliedEntry.concernsRegions();
        for (AuditEntry entry : appliedEntry.entries()) {
            entry.getChangesList().forEach(this::record);
        }
    }

    private void record(RecordChange change) {
        switch (change.getKind()) {
            case "peer" -> peers.add(change.getName());
            case "service" -> services.add(change.getName());
            case "cluster" -> clusters.add(change.getName());
            case "shard" -> {
                // A shard affects discovery only if it is created or deleted, or its holder (the worker that serves it)
                // changes.
                if (change.hasBefore() != change.hasAfter()
                        || !change.getBefore()
                                .getShard()
                                .getHolder()
                                .getNodeId()
                                .equals(change.getAfter().getShard().getHolder().getNodeId())) {
                    namespaces.add(ShardKind.SHARD.namespace(change.getName()));
                }
            }
            default -> {
                // Other kinds do not affect services.
            }
        }
    }

    boolean isEmpty() {
        return !rebuildAll && clusters.isEmpty() && peers.isEmpty() && services.isEmpty() && namespaces.isEmpty();
    }
}
