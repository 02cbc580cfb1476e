package io.omnirelay.cli.common;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.FieldMask;
import com.google.protobuf.Message;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.RecordMeta;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Builds the protobuf field mask of an update request, which lists the fields to overwrite: those that the record sets,
 * and those whose options were given on the command line.
 */
public final class Masks {
    private static final Set<String> FIELDS_WITH_OWN_RPC =
            Set.of("state", "admin_state", "quarantined", "status", "lease");

    private final TreeSet<String> paths = new TreeSet<>();

    /** Starts with every field that the record sets, except its id. */
    public Masks(Message record) {
        for (FieldDescriptor field : record.getAllFields().keySet()) {
            if (field.getName().equals("meta")) {
                RecordMeta meta = (RecordMeta) record.getField(field);
                add("meta.labels", meta.getLabelsCount() > 0 ? meta : null);
                add("meta.annotations", meta.getAnnotationsCount() > 0 ? meta : null);
            } else if (!field.getName().equals("id")) {
                paths.add(field.getName());
            }
        }
    }

    /** Returns a mask of the fields that differ, except those that separate RPCs change. */
    public static FieldMask ofDifference(Message desired, Message existing) {
        FieldMask.Builder mask = FieldMask.newBuilder();
        for (FieldDescriptor field : desired.getDescriptorForType().getFields()) {
            if (desired.getField(field).equals(existing.getField(field))
                    || FIELDS_WITH_OWN_RPC.contains(field.getName())) {
                continue;
            }
            if (!field.getName().equals("meta")) {
                mask.addPaths(field.getName());
                continue;
            }
            RecordMeta desiredMeta = (RecordMeta) desired.getField(field);
            RecordMeta existingMeta = (RecordMeta) existing.getField(field);
            if (!desiredMeta.getLabelsMap().equals(existingMeta.getLabelsMap())) {
                mask.addPaths("meta.labels");
            }
            if (!desiredMeta.getAnnotationsMap().equals(existingMeta.getAnnotationsMap())) {
                mask.addPaths("meta.annotations");
            }
        }
        return mask.build();
    }

    /** Adds the path if the value of its option is not null. */
    public Masks add(String path, @Nullable Object optionValue) {
        if (optionValue != null) {
            paths.add(path);
        }
        return this;
    }

    public boolean isEmpty() {
        return paths.isEmpty();
    }

    /**
     * Returns the mask.
     *
     * @throws RegistryException INVALID_REQUEST if it is empty
     */
    public FieldMask build() {
        if (paths.isEmpty()) {
            throw CommonErrors.nothingToUpdate();
        }
        return FieldMask.newBuilder().addAllPaths(paths).build();
    }
}
