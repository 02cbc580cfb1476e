package io.omnirelay.cli.doctor;

import io.meshkit.v1.GetCapacityResponse;
import io.meshkit.v1.RecordCapacity;
import io.meshkit.v1.StorageUsage;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks for {@code omnirelay doctor} whether the number of records of any kind is close to the registry's limit. It
 * also reports if deregistered peers (service instances) are never removed.
 */
public final class CapacityChecks {
    private static final int WARNING_PERCENT = 90;

    /**
     * The record kinds that grow with the user's deployment. Other kinds are not checked, because some of them are at
     * their limit in normal operation.
     */
    private static final List<String> CHECKED_KINDS = List.of(
            "peer",
            "lease",
            "certificate",
            "cluster",
            "shard",
            "config",
            "leadership",
            "rebalance_policy",
            "service",
            "binding",
            "token",
            "join_token");

    private CapacityChecks() {}

    public static List<Finding> check(GetCapacityResponse capacity) {
        List<Finding> findings = new ArrayList<>();
        capacity.getRecordsList().stream()
                .filter(CapacityChecks::isNearlyFull)
                .forEach(kind -> findings.add(warning(kind)));
        findings.addAll(
                checkUsage(capacity.getRecordBytes(), "quota for records", "limits.principal-record-bytes-max"));
        findings.addAll(checkUsage(
                capacity.getJournalBytes(),
                "hourly quota for the journal (change history)",
                "limits.principal-journal-bytes-per-hour"));
        if (findings.isEmpty()) {
            findings.add(DoctorCheck.CAPACITY.ok("quorum", "there is room for more records"));
        }
        // Automatic removal of deregistered peers is disabled. This is reported as OK, because a warning would change
        // the doctor's exit code merely because the registry was upgraded.
        if (capacity.getLeftPeersAwaitOptIn()) {
            findings.add(DoctorCheck.LEFT_PEERS.ok(
                    "quorum",
                    "peers that have left are kept; to have them removed after a day, set"
                            + " leases.remove-left-peers to true on every node"));
        }
        return findings;
    }

    private static List<Finding> checkUsage(StorageUsage usage, String purpose, String setting) {
        return usage.getPrincipalsList().stream()
                .filter(each -> 100 * each.getBytes() >= WARNING_PERCENT * usage.getBytesMax())
                .map(each -> DoctorCheck.CAPACITY.warning(
                        "quorum",
                        each.getPrincipal() + " uses " + Quantity.formatBytes(each.getBytes()) + " of its "
                                + Quantity.formatBytes(usage.getBytesMax()) + " " + purpose,
                        "Reduce what this principal writes, or raise " + setting + " on every node."))
                .toList();
    }

    private static boolean isNearlyFull(RecordCapacity kind) {
        return CHECKED_KINDS.contains(kind.getKind())
                && 100 * kind.getRecords() >= WARNING_PERCENT * kind.getRecordsMax();
    }

    private static Finding warning(RecordCapacity kind) {
        boolean hasConfigurableLimit = List.of("peer", "lease", "certificate").contains(kind.getKind());
        return DoctorCheck.CAPACITY.warning(
                "quorum",
                kind.getRecords() + " of at most " + kind.getRecordsMax() + " " + kind.getKind() + " records"
                        + " exist; new ones are refused at the limit",
                "Remove the records that are no longer needed"
                        + (hasConfigurableLimit ? ", or raise limits.peers-max on every node." : "."));
    }
}
