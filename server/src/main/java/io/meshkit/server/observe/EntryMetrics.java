package io.meshkit.server.observe;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;
import io.meshkit.domain.Applied;
import io.meshkit.raft.ApplyListener;
import io.meshkit.server.runtime.telemetry.Buckets;

/**
 * Updates metrics for each applied Raft log entry: the number of new revisions, and the number of commands per entry,
 * which shows how well proposals are batched. It also counts how often the whole state was replaced, as when a snapshot
 * is installed.
 */
public final class EntryMetrics implements ApplyListener {
    private final Buckets commandsPerEntry;
    private final Counter revisions;
    private final Counter replacements;

    public EntryMetrics(MetricRegistry registry) {
        this.commandsPerEntry = registry.register("meshkit_entry_commands", Buckets.counts());
        this.revisions = registry.counter("meshkit_revisions_applied_total");
        this.replacements = registry.counter("meshkit_state_replaced_total");
    }

    @Override
    public void onApplied(long index, Applied applied) {
        commandsPerEntry.record(applied.outcomes().size());
        // entries() holds one audit entry per new revision.
        revisions.inc(applied.entries().size());
    }

    @Override
    public void onStateReplaced(long index) {
        replacements.inc();
    }
}
