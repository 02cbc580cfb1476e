package io.meshkit.domain.validation;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Validates and applies the {@code mergePaths} of an update request, which implement a merge patch. Unlike a field
 * mask, a path can select part of a field: a field of a nested message ({@code health.pending}), or one map entry
 * ({@code meta.labels.example.com/team}), whose key is everything after the map's name. An empty path selects nothing,
 * so that an empty patch changes nothing.
 */
public final class MergePaths {
    /** The maximum number of paths: enough to set and remove every label and annotation, plus all other fields. */
    private static final int PATHS_MAX = 4 * DomainLimits.LABELS_MAX;

    private MergePaths() {}

    /** Checks that each path exists in the record type and lies inside one of the allowed fields. */
    public static void check(Check check, Descriptor record, List<String> paths, List<String> allowedFields) {
        check.atMost(PATHS_MAX, paths.size(), "mergePaths", "elements");
        for (String path : paths) {
            check.that(
                    path.isEmpty()
                            || (allowedFields.stream().anyMatch(field -> path.startsWith(field + "."))
                                    && exists(record, path)),
                    () -> Errors.invalid(
                            "mergePaths",
                            "the path " + Check.quote(path) + " of a "
                                    + record.getName().toLowerCase(Locale.ROOT) + " cannot be merged",
                            "Specify a path inside one of these fields: " + String.join(", ", allowedFields) + "."));
        }
    }

    private static boolean exists(@Nullable Descriptor type, String path) {
        if (type == null) {
            return false;
        }
        FieldDescriptor field = type.findFieldByName(firstSegment(path));
        String rest = afterFirstSegment(path);
        if (field == null || rest == null) {
            return field != null;
        }
        boolean isMessage = !field.isRepeated() && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
        return field.isMapField() ? !rest.isEmpty() : exists(isMessage ? field.getMessageType() : null, rest);
    }

    /** Copies the selected fields; those missing in the source are removed. */
    public static void copy(List<String> paths, Message source, Message.Builder target) {
        paths.stream().filter(path -> !path.isEmpty()).forEach(path -> copy(path, source, target));
    }

    private static void copy(String path, Message source, Message.Builder target) {
        FieldDescriptor field = source.getDescriptorForType().findFieldByName(firstSegment(path));
        if (field == null) {
            throw new IllegalStateException("unknown field in the merge path: " + path);
        }
        String rest = afterFirstSegment(path);
        if (rest == null) {
            FieldMasks.copyField(field, source, target);
        } else if (field.isMapField()) {
            Stream<Message> otherEntries = entries(target.getField(field)).filter(entry -> !hasKey(entry, rest));
            Stream<Message> sourceEntries = entries(source.getField(field)).filter(entry -> hasKey(entry, rest));
            target.setField(field, Stream.concat(otherEntries, sourceEntries).toList());
        } else {
            copy(rest, (Message) source.getField(field), target.getFieldBuilder(field));
        }
    }

    private static boolean hasKey(Message entry, String key) {
        return key.equals(entry.getField(entry.getDescriptorForType().findFieldByNumber(1)));
    }

    @SuppressWarnings("unchecked") // In protobuf, a map field is a list of its entries.
    private static Stream<Message> entries(Object map) {
        return ((List<Message>) map).stream();
    }

    private static String firstSegment(String path) {
        int dot = path.indexOf('.');
        return dot < 0 ? path : path.substring(0, dot);
    }

    private static @Nullable String afterFirstSegment(String path) {
        int dot = path.indexOf('.');
        return dot < 0 ? null : path.substring(dot + 1);
    }
}
