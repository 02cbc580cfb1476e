package io.omnirelay.cli.adapters;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.records.AbstractRecordKind;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.Region;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Converts the records of one kind (peers, shards and so on) between a YAML or JSON file and API requests, for
 * {@code mesh import}, {@code apply} and {@code export}. This class is sufficient for a kind whose records are written
 * whole by one RPC. Subclasses add defaults, partial updates and state changes.
 *
 * <p>In the methods, {@code existing} is the registry's record of the same name after {@link #withoutServerFields}, and
 * {@code desired} is the file's record in its {@link #normalized} form.
 */
public class RecordAdapter {
    private final AbstractRecordKind<?> kind;
    private final String fileKey;
    private final String noun;
    private final Message putPrototype;
    private final Message getPrototype;
    private final Message listPrototype;
    private final Message deletePrototype;

    /**
     * Creates an adapter. The prototypes are the empty requests that create, get, list and delete records of the kind.
     */
    RecordAdapter(
            AbstractRecordKind<?> kind,
            String fileKey,
            String noun,
            Message putPrototype,
            Message getPrototype,
            Message listPrototype,
            Message deletePrototype) {
        this.kind = kind;
        this.fileKey = fileKey;
        this.noun = noun;
        this.putPrototype = putPrototype;
        this.getPrototype = getPrototype;
        this.listPrototype = listPrototype;
        this.deletePrototype = deletePrototype;
    }

    public final RecordKind<?> kind() {
        return kind;
    }

    /** Returns the key under which a file lists records of this kind, such as {@code peers}. */
    public final String key() {
        return fileKey;
    }

    /** Returns the kind's singular name for messages, such as "peer". */
    public final String noun() {
        return noun;
    }

    /** Returns an empty record of the kind. */
    public final Message prototype() {
        return kind.prototype();
    }

    /** Returns the name of the field that identifies a record, or {@code id} if several fields do. */
    public final String idFieldName() {
        List<FieldDescriptor> fields = nameFields();
        return fields.size() == 1 ? fields.getFirst().getName() : "id";
    }

    /** Returns the request that fetches the registry's record with the same name. */
    public final Message getRequest(Message record) {
        return requestFor(getPrototype, record);
    }

    public final Message deleteRequest(Message record) {
        return requestFor(deletePrototype, record);
    }

    private Message requestFor(Message requestPrototype, Message record) {
        Message.Builder request = requestPrototype.toBuilder();
        for (FieldDescriptor field : nameFields()) {
            request.setField(
                    requestPrototype.getDescriptorForType().findFieldByName(field.getName()), record.getField(field));
        }
        return request.build();
    }

    /** Returns a record that has only this name, such as {@code orders/s-1} for a shard. */
    public final Message recordNamed(String name) {
        List<FieldDescriptor> fields = nameFields();
        String[] parts = name.split("/", fields.size());
        Message.Builder record = prototype().newBuilderForType();
        for (int i = 0; i < parts.length; i++) {
            record.setField(fields.get(i), parts[i]);
        }
        return record.build();
    }

    public static RecordMeta meta(Message record) {
        return (RecordMeta) record.getField(record.getDescriptorForType().findFieldByName("meta"));
    }

    /** Replaces the metadata. Empty metadata is left unset, so that equal records compare as equal. */
    static Message withMeta(Message record, RecordMeta meta) {
        FieldDescriptor field = record.getDescriptorForType().findFieldByName("meta");
        Message.Builder builder = record.toBuilder();
        return (meta.equals(RecordMeta.getDefaultInstance())
                        ? builder.clearField(field)
                        : builder.setField(field, meta))
                .build();
    }

    /** Returns the fields that identify a record: those that also occur in the get request. */
    private List<FieldDescriptor> nameFields() {
        return prototype().getDescriptorForType().getFields().stream()
                .filter(field -> getPrototype.getDescriptorForType().findFieldByName(field.getName()) != null)
                .toList();
    }

    public final Message listRequest() {
        return listPrototype;
    }

    /** Returns the message's field that holds a record of the kind. */
    public final FieldDescriptor recordField(Message message) {
        Descriptor type = prototype().getDescriptorForType();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                    && field.getMessageType().equals(type)) {
                return field;
            }
        }
        throw new IllegalArgumentException(
                message.getDescriptorForType().getFullName() + " without " + type.getFullName());
    }

    /**
     * Returns the record without server-managed fields. Its metadata keeps only labels and annotations, and a lease
     * only its TTL.
     */
    public Message withoutServerFields(Message message) {
        Message.Builder builder = message.toBuilder();
        List<String> outputOnly = kind.outputOnlyFields();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (outputOnly.contains(field.getName())) {
                builder.clearField(field);
            }
        }
        return withoutHeader(builder.build());
    }

    /** Returns the record with only the labels and annotations of its metadata. */
    public static Message withoutHeader(Message record) {
        RecordMeta meta = meta(record);
        return withMeta(
                record,
                RecordMeta.newBuilder()
                        .putAllLabels(meta.getLabelsMap())
                        .putAllAnnotations(meta.getAnnotationsMap())
                        .build());
    }

    /** Returns true if an export includes this record. By default, all records are included. */
    public boolean isExported(Message record, List<Region> regions) {
        return true;
    }

    /** Returns the records that must exist before this one is created. */
    public List<Reference> references(Message record) {
        return List.of();
    }

    /**
     * Returns the file's record with omitted fields filled in as the registry would, so that it can be compared.
     *
     * @param autoBalancedNamespaces the namespaces in which the registry assigns shard owners automatically
     */
    public Message normalized(Message record, Message existing, Set<String> autoBalancedNamespaces) {
        return record;
    }

    /** Returns the request that creates the record. */
    public Message createRequest(Message record) {
        return putPrototype.toBuilder()
                .setField(recordField(putPrototype), record)
                .build();
    }

    /**
     * Returns the requests to send after creation so that the record reaches its state in the file, such as drained.
     */
    public List<Message> stateChangesAfterCreation(Message record) {
        return List.of();
    }

    /**
     * Returns the request that updates all fields except the lifecycle state. By default it rewrites the whole record;
     * subclasses may return null if the fields already match.
     */
    public @Nullable Message updateRequest(Message desired, Message existing) {
        return createRequest(desired);
    }

    /** Returns true if the update starts a gradual release, instead of taking effect at once. */
    public boolean isGradual(Message desired) {
        return false;
    }

    /** Returns true if the update removes all content, as it would if a script had left a variable in the file unset. */
    public boolean isEmptiedBy(Message record, Message desired, Message existing) {
        return false;
    }

    /** Returns the state changes to send at once, because later records of the file may depend on them. */
    public List<Message> earlyStateChanges(Message desired, Message existing) {
        return List.of();
    }

    /** Returns the state changes to send last, after the records that refer to this one are created or deleted. */
    public List<Message> lateStateChanges(Message desired, Message existing) {
        return List.of();
    }
}
