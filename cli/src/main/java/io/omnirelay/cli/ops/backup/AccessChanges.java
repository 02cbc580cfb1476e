package io.omnirelay.cli.ops.backup;

import com.google.protobuf.Message;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.v1.Binding;
import io.meshkit.v1.RegistryRecord;
import io.omnirelay.cli.output.Visible;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Compares the access roles, role bindings and policies in a backup with the current ones, and describes how a restore
 * would change them. Pass in both sets of records, then call {@link #describe}.
 */
public final class AccessChanges {
    /** The kinds of record that {@link #describe} compares. */
    public static final List<String> KINDS = List.of("role", "binding", "issuing_policy", "action_policy");

    private static final String REPLICATION_BINDING_PREFIX = "region.";

    private final Map<String, RegistryRecord> currentRecords = new TreeMap<>();
    private final Map<String, RegistryRecord> backupRecords = new TreeMap<>();

    public void addCurrent(RegistryRecord record) {
        add(currentRecords, record);
    }

    public void addFromBackup(RegistryRecord record) {
        add(backupRecords, record);
    }

    /** Returns true for a role or binding. A restore adds these, but never changes or removes them. */
    private static boolean isGrant(RegistryRecord record) {
        return record.hasRole() || record.hasBinding();
    }

    /** Returns true for a binding that authorizes replication between regions. Such bindings are not restored. */
    private static boolean isReplicationBinding(RegistryRecord record) {
        return record.getBinding().getId().startsWith(REPLICATION_BINDING_PREFIX);
    }

    private static void add(Map<String, RegistryRecord> records, RegistryRecord record) {
        String kind = record.getRecordCase().name().toLowerCase(Locale.ROOT);
        if (KINDS.contains(kind) && !isReplicationBinding(record)) {
            records.put(kind.replace('_', ' ') + " " + RecordKinds.nameOf(record), record);
        }
    }

    /**
     * Returns one line per change.
     *
     * @param skipsGrants whether the restore omits the backup's roles and bindings
     */
    public List<String> describe(boolean skipsGrants) {
        List<String> lines = new ArrayList<>();
        backupRecords.forEach((name, record) -> {
            RegistryRecord currentRecord = currentRecords.get(name);
            if (currentRecord == null && skipsGrants && isGrant(record)) {
                lines.add("not restored without --restore-access: " + name + describeGrant(record));
            } else if (currentRecord == null) {
                lines.add("added: " + name + describeGrant(record));
            } else if (!isGrant(record) && !policyWithoutMeta(currentRecord).equals(policyWithoutMeta(record))) {
                lines.add("changed: " + name);
            }
        });
        currentRecords.forEach((name, record) -> {
            if (!isGrant(record) && !backupRecords.containsKey(name)) {
                lines.add("removed: " + name);
            }
        });
        return lines.stream().map(line -> "access: " + Visible.escapeLine(line)).toList();
    }

    private static String describeGrant(RegistryRecord record) {
        Binding binding = record.getBinding();
        String subject = binding.getGroup().isEmpty() ? binding.getPrincipal() : "group " + binding.getGroup();
        return record.hasBinding()
                ? " (" + (binding.getBlocked() ? "block" : binding.getRole()) + " for " + subject + ")"
                : "";
    }

    private static Message policyWithoutMeta(RegistryRecord record) {
        return record.hasIssuingPolicy()
                ? record.getIssuingPolicy().toBuilder().clearMeta().build()
                : record.getActionPolicy().toBuilder().clearMeta().build();
    }
}
