package io.meshkit.domain.query;

import com.google.protobuf.Timestamp;
import io.meshkit.storage.KeyWriter;
import io.meshkit.v1.RecordMeta;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The fields of one kind of record that the {@code orderBy} of a List RPC may name, each with an order-preserving byte
 * encoding. {@link Sorting} builds sort keys from them. Immutable once built.
 *
 * @param <T> the record type
 */
public final class SortFields<T> {
    private final List<String> keyFields;
    private final TreeMap<String, Field<T>> byName = new TreeMap<>();

    /** Encodes values as bytes that sort, unsigned, like the values; no encoding is a prefix of another. */
    @FunctionalInterface
    public interface Field<T> {
        byte[] bytes(T item);
    }

    private SortFields(List<String> keyFields) {
        this.keyFields = keyFields;
    }

    /** Creates an empty set of fields for a table whose rows are stored in the order of the given fields. */
    public static <T> SortFields<T> withKey(String... keyFields) {
        return new SortFields<>(List.of(keyFields));
    }

    public SortFields<T> text(String name, Function<T, String> value) {
        return add(name, item -> new KeyWriter().text(value.apply(item)).toBytes());
    }

    public SortFields<T> number(String name, ToLongFunction<T> value) {
        return add(name, item -> number(value.applyAsLong(item)));
    }

    /** Adds a floating-point field, whose values must be finite. */
    public SortFields<T> floatingPoint(String name, ToDoubleFunction<T> value) {
        return add(name, item -> {
            // Adding 0.0 turns -0.0 into 0.0. For a negative value, invert all bits but the sign, so that the longs
            // sort like the doubles.
            long bits = Double.doubleToLongBits(value.applyAsDouble(item) + 0.0);
            return number(bits < 0 ? bits ^ Long.MAX_VALUE : bits);
        });
    }

    public SortFields<T> time(String name, Function<T, Timestamp> value) {
        return add(name, item -> {
            Timestamp time = value.apply(item);
            return new KeyWriter()
                    .number(time.getSeconds() ^ Long.MIN_VALUE)
                    .number(time.getNanos())
                    .toBytes();
        });
    }

    /** Adds the fields of the metadata that every record has. */
    public SortFields<T> meta(Function<T, RecordMeta> meta) {
        return number("version", item -> meta.apply(item).getVersion())
                .number("createRevision", item -> meta.apply(item).getCreateRevision())
                .number("modRevision", item -> meta.apply(item).getModRevision())
                .time("updatedAt", item -> meta.apply(item).getUpdatedAt());
    }

    private static byte[] number(long value) {
        // Flip the sign bit, so that negative numbers come first in unsigned byte order.
        return new KeyWriter().number(value ^ Long.MIN_VALUE).toBytes();
    }

    private SortFields<T> add(String name, Field<T> field) {
        byName.put(name, field);
        return this;
    }

    @Nullable
    Field<T> find(String name) {
        return byName.get(name);
    }

    /** Returns the field names, sorted. */
    Set<String> names() {
        return byName.keySet();
    }

    List<String> keyFields() {
        return keyFields;
    }
}
