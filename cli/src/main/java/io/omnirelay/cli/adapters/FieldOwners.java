package io.omnirelay.cli.adapters;

import static io.omnirelay.cli.adapters.Owner.FILE;
import static io.omnirelay.cli.adapters.Owner.OPERATOR;
import static io.omnirelay.cli.adapters.Owner.PROCESS;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.Shard;
import java.util.Map;

/**
 * Gives each field of a record one {@link Owner}, for {@code mesh export}, {@code diff} and {@code apply}. It does not
 * cover the fields that only the registry writes, which {@link RecordAdapter#withoutServerFields} removes.
 */
public final class FieldOwners {
    /** The label on a record that names the set to which it belongs. */
    public static final String SET_LABEL = "meshkit.io/set";

    /** The label on the config document that lists the records of a set. */
    public static final String INVENTORY_LABEL = "meshkit.io/inventory-of";

    /** The owner of a field while no process has the record, and while one does. */
    private record Row(Owner withoutProcess, Owner withProcess) {}

    /** The other fields belong to the owner of their record. */
    private static final Map<String, Row> TABLE = Map.ofEntries(
            row("Cluster.state", OPERATOR, OPERATOR),
            row("Cluster.ready", OPERATOR, OPERATOR),
            row("ConfigDocument.candidate_document", OPERATOR, OPERATOR),
            row("ConfigDocument.candidate_text", OPERATOR, OPERATOR),
            row("Peer.admin_state", OPERATOR, OPERATOR),
            row("Peer.quarantined", OPERATOR, OPERATOR),
            row("Peer.status", PROCESS, PROCESS),
            row("Peer.down", PROCESS, PROCESS),
            row("Peer.lease", PROCESS, PROCESS),
            row("Peer.health", PROCESS, PROCESS),
            row("Shard.status", OPERATOR, OPERATOR),
            row("Shard.owner_node_id", OPERATOR, PROCESS),
            row("Shard.leader_id", OPERATOR, PROCESS));

    private FieldOwners() {}

    private static Map.Entry<String, Row> row(String field, Owner withoutProcess, Owner withProcess) {
        return Map.entry("meshkit.v1." + field, new Row(withoutProcess, withProcess));
    }

    /** Returns who creates, describes and removes the record. */
    public static Owner ofRecord(Message record) {
        return switch (record) {
            // A process gives up its lease while a health check fails, and its peer has then left.
            case Peer peer when peer.hasLease() || peer.getStatus() == PeerStatus.PEER_STATUS_LEFT -> PROCESS;
            case ConfigDocument config when config.getMeta().containsLabels(INVENTORY_LABEL) -> Owner.SET;
            default -> FILE;
        };
    }

    /** Returns true for a shard that a worker holds. */
    public static boolean isHeld(Message storedRecord) {
        return storedRecord instanceof Shard shard && shard.hasHolder();
    }

    /** Returns true if the field is state, which has its own owner, and not a part of the record's description. */
    public static boolean isState(FieldDescriptor field) {
        return TABLE.containsKey(field.getFullName());
    }

    /**
     * Returns the owner of a field.
     *
     * @param hasProcess whether a worker or the rebalancer decides where the shard runs
     */
    public static Owner ofField(FieldDescriptor field, Owner recordOwner, boolean hasProcess) {
        Row row = TABLE.get(field.getFullName());
        return row == null ? recordOwner : hasProcess ? row.withProcess() : row.withoutProcess();
    }

    /** Returns a record that belongs to the files with only the fields that they own. */
    public static Message fileFields(Message record) {
        Message.Builder builder = withSet(record, "").toBuilder();
        record.getDescriptorForType().getFields().stream()
                .filter(FieldOwners::isState)
                .forEach(builder::clearField);
        return builder.build();
    }

    /** Returns the name of the set to which the record belongs, or "". */
    public static String setOf(Message record) {
        return RecordAdapter.meta(record).getLabelsOrDefault(SET_LABEL, "");
    }

    /** Returns the record with the label of this set, or without such a label for "". */
    public static Message withSet(Message record, String set) {
        RecordMeta.Builder meta = RecordAdapter.meta(record).toBuilder();
        return RecordAdapter.withMeta(
                record, (set.isEmpty() ? meta.removeLabels(SET_LABEL) : meta.putLabels(SET_LABEL, set)).build());
    }
}
