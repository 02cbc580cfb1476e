package io.meshkit.domain.validation;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.FieldMask;
import com.google.protobuf.Message;
import java.util.List;

/**
 * Validates and applies the protobuf {@link FieldMask} of an update request, which selects the fields to copy from the
 * request into the stored record.
 */
public final class FieldMasks {
    private FieldMasks() {}

    /** Checks that the mask is not empty and has only allowed paths. {@code record} names the kind in errors. */
    public static void check(Check check, String record, FieldMask mask, List<String> allowedPaths) {
        check.that(
                mask.getPathsCount() > 0,
                () -> Errors.invalid(
                        "updateMask",
                        "the update mask is empty",
                        "Specify the fields of the " + record + " to change: " + String.join(", ", allowedPaths)
                                + "."));
        for (String path : mask.getPathsList()) {
            check.that(
                    allowedPaths.contains(path),
                    () -> Errors.invalid(
                            "updateMask",
                            "the field " + Check.quote(path) + " of a " + record + " cannot be updated",
                            "Use one of: " + String.join(", ", allowedPaths) + "."));
        }
    }

    /** Copies the masked fields; a field that is unset in the source becomes unset in the target. */
    public static void copy(FieldMask mask, Message source, Message.Builder target) {
        for (String path : mask.getPathsList()) {
            copy(List.of(path.split("\\.", -1)), source, target);
        }
    }

    private static void copy(List<String> path, Message source, Message.Builder target) {
        FieldDescriptor field = source.getDescriptorForType().findFieldByName(path.getFirst());
        if (field == null) {
            throw new IllegalStateException("unknown field in the update mask: " + path);
        }
        if (path.size() > 1) {
            copy(path.subList(1, path.size()), (Message) source.getField(field), target.getFieldBuilder(field));
        } else {
            copyField(field, source, target);
        }
    }

    static void copyField(FieldDescriptor field, Message source, Message.Builder target) {
        if (field.isRepeated() ? source.getRepeatedFieldCount(field) > 0 : isSet(source, field)) {
            target.setField(field, source.getField(field));
        } else {
            target.clearField(field);
        }
    }

    private static boolean isSet(Message source, FieldDescriptor field) {
        return !field.hasPresence() || source.hasField(field);
    }
}
