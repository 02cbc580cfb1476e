package io.meshkit.domain.decisions;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.meshkit.domain.kernel.KindCatalog;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.rows.EncodedDocuments;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.RecordMeta;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The values in which two versions of a record differ, without those that only the registry writes. */
final class FieldChanges {
    /** A deeper value is compared as a whole, because each of its fields would repeat the path. */
    private static final int PATH_CHARS_MAX = 512;

    /** A release takes effect in the other fields, when it is promoted. */
    private static final List<String> RELEASE_FIELDS = List.of("release", "candidate_document", "candidate_text");

    private static final String PRESENT = "{}";

    /** A side on which the value is not set is null. */
    record Change(@Nullable Object before, @Nullable Object after) {}

    private final SortedMap<String, Change> byPath = new TreeMap<>();

    private FieldChanges() {}

    /** Returns the changes by their paths, such as {@code meta.labels.team}. */
    static SortedMap<String, Change> of(RecordKind<?> kind, RecordChange update) {
        RecordChange parsed = update.getAfter().hasConfig() ? EncodedDocuments.toParsedForm(update) : update;
        Message before = KindCatalog.unwrap(parsed.getBefore());
        Message after = KindCatalog.unwrap(parsed.getAfter());
        FieldChanges changes = new FieldChanges();
        for (FieldDescriptor field : before.getDescriptorForType().getFields()) {
            if (!kind.outputOnlyFields().contains(field.getName()) && !RELEASE_FIELDS.contains(field.getName())) {
                changes.compare(field.getJsonName(), valueOf(before, field), valueOf(after, field));
            }
        }
        return changes.byPath;
    }

    private void compare(String path, @Nullable Object before, @Nullable Object after) {
        if (Objects.equals(before, after)) {
            return;
        }
        boolean descends = path.length() <= PATH_CHARS_MAX;
        Map<String, Object> oldParts = descends ? partsOf(before) : null;
        Map<String, Object> newParts = descends ? partsOf(after) : null;
        Change own = new Change(ownValue(before, oldParts), ownValue(after, newParts));
        if (!Objects.equals(own.before(), own.after())) {
            byPath.put(path, own);
        }
        SortedSet<String> names = new TreeSet<>(oldParts == null ? List.of() : oldParts.keySet());
        names.addAll(newParts == null ? List.of() : newParts.keySet());
        for (String name : names) {
            compare(
                    path + "." + name,
                    oldParts == null ? null : oldParts.get(name),
                    newParts == null ? null : newParts.get(name));
        }
    }

    /** Returns a value without its parts. A message such as {@code tls: {}} has an effect even if it is empty. */
    private static @Nullable Object ownValue(@Nullable Object value, @Nullable Map<String, Object> parts) {
        if (parts == null) {
            return value;
        }
        return value instanceof Map || value instanceof RecordMeta ? null : PRESENT;
    }

    /** Returns the named parts of a value, or null if it is compared as a whole. */
    private static @Nullable Map<String, Object> partsOf(@Nullable Object value) {
        SortedMap<String, Object> parts = new TreeMap<>();
        switch (value) {
            case Value json -> {
                return json.hasStructValue() ? partsOf(json.getStructValue()) : null;
            }
            case Struct document -> parts.putAll(document.getFieldsMap());
            case RecordMeta meta -> {
                parts.put("labels", meta.getLabelsMap());
                parts.put("annotations", meta.getAnnotationsMap());
            }
            case Map<?, ?> map -> map.forEach((key, entry) -> parts.put(String.valueOf(key), entry));
            // A time or a duration is one value.
            case Message message
            when !message.getDescriptorForType().getFullName().startsWith("google.") ->
                message.getAllFields()
                        .keySet()
                        .forEach(field -> parts.put(field.getJsonName(), valueOf(message, field)));
            case null, default -> {
                return null;
            }
        }
        return parts;
    }

    private static @Nullable Object valueOf(Message message, FieldDescriptor field) {
        if (!field.isMapField()) {
            return field.isRepeated() || message.hasField(field) ? message.getField(field) : null;
        }
        SortedMap<String, Object> map = new TreeMap<>();
        for (Object entry : (List<?>) message.getField(field)) {
            Message pair = (Message) entry;
            map.put(
                    String.valueOf(pair.getField(field.getMessageType().findFieldByName("key"))),
                    pair.getField(field.getMessageType().findFieldByName("value")));
        }
        return map;
    }
}
