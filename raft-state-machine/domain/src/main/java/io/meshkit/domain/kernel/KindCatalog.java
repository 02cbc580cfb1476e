package io.meshkit.domain.kernel;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.meshkit.v1.RegistryRecord;
import java.util.List;

/** Looks up kinds of records, for code that works on any kind without depending on its package. Immutable. */
public final class KindCatalog {
    private final List<RecordKind<?>> kinds;

    public KindCatalog(List<? extends RecordKind<?>> kinds) {
        this.kinds = List.copyOf(kinds);
    }

    public List<RecordKind<?>> all() {
        return kinds;
    }

    /**
     * Returns the kind with the given name.
     *
     * @throws IllegalArgumentException if there is no such kind
     */
    public RecordKind<?> ofName(String name) {
        for (RecordKind<?> kind : kinds) {
            if (kind.name().equals(name)) {
                return kind;
            }
        }
        throw new IllegalArgumentException("unknown record kind " + name);
    }

    /** Returns the kind of the wrapped record. */
    @SuppressWarnings("unchecked") // The kind was determined from the record.
    public RecordKind<Message> kindOf(RegistryRecord record) {
        return (RecordKind<Message>) ofName(activeField(record).getName());
    }

    /** Returns a reference to the wrapped record. */
    public RecordRef<Message> refOf(RegistryRecord record) {
        return kindOf(record).refOf(unwrap(record));
    }

    /**
     * Returns the wrapped record.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static Message unwrap(RegistryRecord record) {
        return (Message) record.getField(activeField(record));
    }

    /** Returns the field of the wrapper's oneof that is set. The field's name is the name of the record's kind. */
    private static FieldDescriptor activeField(RegistryRecord record) {
        FieldDescriptor field = record.getOneofFieldDescriptor(
                RegistryRecord.getDescriptor().getOneofs().getFirst());
        if (field == null) {
            throw new IllegalArgumentException("the record is empty or of an unknown kind");
        }
        return field;
    }
}
