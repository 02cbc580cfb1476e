package io.meshkit.server.observe.capacity;

import com.google.protobuf.Message;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.usage.UsageReport;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.raft.Replica;
import io.meshkit.server.leader.upkeep.JournalRetention;
import io.meshkit.server.leader.upkeep.PeerRetention;
import io.meshkit.server.quorum.disk.DirectorySize;
import io.meshkit.server.runtime.calls.RpcHandlers;
import io.meshkit.server.security.admission.Admission;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.v1.GetCapacityRequest;
import io.meshkit.v1.GetCapacityResponse;
import io.meshkit.v1.JournalCapacity;
import io.meshkit.v1.RecordCapacity;
import io.meshkit.v1.StateRow.RecordCount;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Handles the {@code GetCapacity} RPC, which reports this node's usage against its limits: records of each kind,
 * journal (change history), disk, calls in flight, watches and namespace quotas. Thread-safe.
 */
public final class CapacityRpcHandlers {
    private final Replica replica;
    private final Supplier<JournalRetention> journal;
    private final Supplier<PeerRetention> peerRetention;
    private final Path dataDirectory;
    private final Admission admission;
    private final IntSupplier openWatchCount;
    private final IntSupplier watchesMax;
    private final InstantSource clock;

    /**
     * @param peerRetention decides whether the records of peers that left long ago are removed. An older quorum
     *     must opt in to that.
     */
    public CapacityRpcHandlers(
            Replica replica,
            Supplier<JournalRetention> journal,
            Supplier<PeerRetention> peerRetention,
            Path dataDirectory,
            Admission admission,
            IntSupplier openWatchCount,
            IntSupplier watchesMax,
            InstantSource clock) {
        this.replica = replica;
        this.journal = journal;
        this.peerRetention = peerRetention;
        this.dataDirectory = dataDirectory;
        this.admission = admission;
        this.openWatchCount = openWatchCount;
        this.watchesMax = watchesMax;
        this.clock = clock;
    }

    public void addTo(RpcHandlers rpcs) {
        rpcs.on(GetCapacityRequest.class, (_, _, _) -> capacity());
    }

    private Message capacity() {
        GetCapacityResponse.Builder capacity = GetCapacityResponse.newBuilder()
                .setNode(replica.self().value())
                .setDataBytes(DirectorySize.bytes(dataDirectory))
                .setDiskFreeBytes(dataDirectory.toFile().getUsableSpace())
                .setAdmission(admission.capacity())
                .setWatches(openWatchCount.getAsInt())
                .setWatchesMax(watchesMax.getAsInt());
        JournalRetention journalLimits = journal.get();
        try (StoreSnapshot view = replica.snapshot()) {
            long newestRevision = StateMeta.revision(view);
            capacity.setRevision(newestRevision)
                    .setLeftPeersAwaitOptIn(peerRetention.get().awaitsOptIn(view))
                    .setJournal(JournalCapacity.newBuilder()
                            .setOldestRevision(newestRevision == 0 ? 0 : StateMeta.oldestRetainedRevision(view))
                            .setNewestRevision(newestRevision)
                            .setBytes(StateMeta.journalBytes(view))
                            .setRevisionsMax(journalLimits.revisionsMax())
                            .setBytesMax(journalLimits.bytesMax()));
            Map<String, Long> counts = new TreeMap<>();
            for (RecordCount count : StateMeta.counts(view)) {
                counts.put(count.getKind(), count.getRecords());
            }
            limits(StateMeta.limits(view))
                    .forEach((kind, max) -> capacity.addRecords(RecordCapacity.newBuilder()
                            .setKind(kind)
                            .setRecords(counts.getOrDefault(kind, 0L))
                            .setRecordsMax(max)));
            NamespaceUsage.add(view, capacity);
            UsageReport.addTo(capacity, view, clock.millis());
        }
        return capacity.build();
    }

    /** Returns the maximum count of each record kind, and of leases. */
    static Map<String, Long> limits(DomainLimits limits) {
        Map<String, Long> byKind = new TreeMap<>(Map.of("lease", limits.leasesMax()));
        RecordKinds.ALL.forEach(kind -> byKind.put(kind.name(), kind.countMax(limits)));
        return byKind;
    }
}
