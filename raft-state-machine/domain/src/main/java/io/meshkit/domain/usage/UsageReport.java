package io.meshkit.domain.usage;

import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.StateRows;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.GetCapacityResponse;
import io.meshkit.v1.PrincipalUsage;
import io.meshkit.v1.StateRow;
import io.meshkit.v1.StorageUsage;
import java.util.Comparator;
import java.util.TreeSet;

/** Finds the principals that store the most. */
public final class UsageReport {
    private static final int PRINCIPALS_MAX = 20;

    private final TreeSet<PrincipalUsage> largest = new TreeSet<>(
            Comparator.comparingLong(PrincipalUsage::getBytes).reversed().thenComparing(PrincipalUsage::getPrincipal));

    private UsageReport() {}

    /** Adds the usage and the limits at this time, in Unix ms, if the feature level has them. */
    public static void addTo(GetCapacityResponse.Builder capacity, StoreView view, long nowMs) {
        StateRow state = StateRows.read(view);
        if (FeatureLevel.of(state) < FeatureLevel.STORAGE_CHARGES) {
            return;
        }
        StorageLimits limits = StorageLimits.read(view);
        UsageReport records = new UsageReport();
        RecordAccounts.forEachTotal(view, records::add);
        UsageReport journal = new UsageReport();
        new JournalAccounts(limits.journalBytesPerHour(), Math.max(nowMs, state.getTimeMs()))
                .forEach(view, journal::add);
        capacity.setRecordBytes(records.build(limits.recordBytesMax()))
                .setJournalBytes(journal.build(limits.journalBytesPerHour()));
    }

    private void add(String principal, long bytes) {
        if (bytes > 0) {
            largest.add(PrincipalUsage.newBuilder()
                    .setPrincipal(principal)
                    .setBytes(bytes)
                    .build());
        }
        if (largest.size() > PRINCIPALS_MAX) {
            largest.removeLast();
        }
    }

    private StorageUsage build(long bytesMax) {
        return StorageUsage.newBuilder()
                .setBytesMax(bytesMax)
                .addAllPrincipals(largest)
                .build();
    }
}
