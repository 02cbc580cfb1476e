package io.meshkit.server.observe.capacity;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.raft.Replica;
import io.meshkit.server.leader.upkeep.JournalRetention;
import io.meshkit.server.quorum.disk.DirectorySize;
import io.meshkit.server.runtime.config.AdmissionSettings;
import io.meshkit.server.runtime.config.JournalSettings;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.StateRow.RecordCount;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * Registers gauges for the usage and the limit of each bounded resource, such as records of each kind, the size of the
 * journal (the change history), calls and watches. They match what the {@code GetCapacity} RPC reports.
 */
public final class CapacityMetrics {
    private final MetricRegistry registry;
    private final Replica replica;

    public CapacityMetrics(MetricRegistry registry, Replica replica) {
        this.registry = registry;
        this.replica = replica;
    }

    /**
     * Registers all gauges.
     *
     * @param config supplies the current configuration
     */
    public static void register(MetricRegistry registry, Replica replica, Supplier<ServerConfig> config) {
        CapacityMetrics metrics = new CapacityMetrics(registry, replica);
        CapacityRpcHandlers.limits(DomainLimits.DEFAULTS).keySet().forEach(metrics::registerRecordGauges);
        metrics.registerJournalGauges(() -> JournalRetention.of(config.get()));
        metrics.registerGauge(
                "meshkit_data_bytes", () -> DirectorySize.bytes(config.get().dataDirectory()));
        metrics.registerGauge("meshkit_admission_calls_max", () -> config.get().get(AdmissionSettings.CALLS_MAX));
        metrics.registerGauge("meshkit_watchers_max", () -> config.get().get(JournalSettings.WATCH_WATCHERS_MAX));
        metrics.registerGauge(
                "meshkit_raft_election_timeout_seconds",
                () -> config.get().raft().timeouts().electionMin().toMillis() / 1e3);
    }

    private void registerRecordGauges(String kind) {
        String label = "{kind=\"" + kind + "\"}";
        registerStoreGauge(
                "meshkit_records" + label,
                view -> StateMeta.counts(view).stream()
                        .filter(count -> count.getKind().equals(kind))
                        .mapToLong(RecordCount::getRecords)
                        .sum());
        registerStoreGauge(
                "meshkit_records_max" + label,
                view -> Objects.requireNonNull(
                        CapacityRpcHandlers.limits(StateMeta.limits(view)).get(kind)));
    }

    private void registerJournalGauges(Supplier<JournalRetention> journal) {
        registerStoreGauge(
                "meshkit_journal_revisions",
                view -> StateMeta.keptRevisions(view).count());
        registerStoreGauge(
                "meshkit_restore_in_progress",
                view -> StateMeta.checkNotRestoring(view).isPresent() ? 1 : 0);
        registerStoreGauge("meshkit_journal_bytes", StateMeta::journalBytes);
        registerGauge("meshkit_journal_revisions_max", () -> limit(journal.get().revisionsMax()));
        registerGauge("meshkit_journal_bytes_max", () -> limit(journal.get().bytesMax()));
    }

    /** Maps the setting's 0, which means unlimited, to infinity. */
    private static double limit(long setting) {
        return setting == 0 ? Double.POSITIVE_INFINITY : setting;
    }

    private void registerStoreGauge(String series, ToDoubleFunction<StoreView> value) {
        registerGauge(series, () -> replica.read(value::applyAsDouble));
    }

    private void registerGauge(String series, Gauge<Number> value) {
        registry.register(series, value);
    }
}
