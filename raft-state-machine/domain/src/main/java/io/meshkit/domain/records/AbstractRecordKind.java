package io.meshkit.domain.records;

import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.RegistryRecord.RecordCase;
import java.util.Locale;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The base class for defining a kind of stored record, such as peers or shards. Each kind is a singleton that supplies
 * accessors for its protobuf message, registers the handlers of its RPCs, and specifies how the restore of a backup
 * treats it. Storage, journal and backup code works on any kind through this class.
 *
 * @param <T> the record's protobuf message
 */
public abstract class AbstractRecordKind<T extends Message> implements RecordKind<T> {
    private final String name;
    private final int tag;
    private final T prototype;
    private final Function<T, String> nameOf;
    private final Function<T, RecordMeta> meta;
    private final BiFunction<T, RecordMeta, T> withMeta;
    private final BiFunction<RegistryRecord.Builder, T, RegistryRecord.Builder> wrap;
    private final OnRestore onRestore;

    /**
     * Defines a kind from the accessors of its message.
     *
     * @param field the kind's field in {@link RegistryRecord}; its name is the kind's name, and its number is the tag,
     *     the first byte of the records' keys
     * @param prototype an empty record
     * @param wrap sets the record in a {@code RegistryRecord}, the wrapper that can hold any kind
     */
    protected AbstractRecordKind(
            RecordCase field,
            T prototype,
            Function<T, String> nameOf,
            Function<T, RecordMeta> meta,
            BiFunction<T, RecordMeta, T> withMeta,
            BiFunction<RegistryRecord.Builder, T, RegistryRecord.Builder> wrap,
            OnRestore onRestore) {
        this.name = field.name().toLowerCase(Locale.ROOT);
        this.tag = field.getNumber();
        this.prototype = prototype;
        this.nameOf = nameOf;
        this.meta = meta;
        this.withMeta = withMeta;
        this.wrap = wrap;
        this.onRestore = onRestore;
    }

    /** Adds the handlers of the kind's mutations and queries to the table. */
    public abstract void register(HandlerTable handlers);

    /** Returns an empty record. */
    public final T prototype() {
        return prototype;
    }

    /** Returns the name that audit entries use for the record. The record does not have to be valid. */
    public final String nameOf(T record) {
        return nameOf.apply(record);
    }

    public final OnRestore onRestore() {
        return onRestore;
    }

    @Override
    public final String name() {
        return name;
    }

    @Override
    public final int tag() {
        return tag;
    }

    @Override
    @SuppressWarnings("unchecked") // A generated message has a parser of its own type.
    public final Parser<T> parser() {
        return (Parser<T>) prototype.getParserForType();
    }

    @Override
    public RecordRef<T> refOf(T record) {
        return ref(nameOf(record));
    }

    @Override
    public final RecordMeta meta(T record) {
        return meta.apply(record);
    }

    @Override
    public final T withMeta(T record, RecordMeta newMeta) {
        return withMeta.apply(record, newMeta);
    }

    @Override
    public final RegistryRecord wrap(T record) {
        return wrap.apply(RegistryRecord.newBuilder(), record).build();
    }
}
