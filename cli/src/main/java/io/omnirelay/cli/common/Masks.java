package io.omnirelay.cli.common;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.FieldMask;
import com.google.protobuf.Message;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.FailoverPolicy;
import io.meshkit.v1.PeerHealth;
import io.meshkit.v1.RecordMeta;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Builds the protobuf field mask of an update request, which lists the fields to overwrite: those that the record sets,
 * and those whose options were given on the command line.
 */
public final class Masks {
    private static final Set<String> FIELDS_WITH_OWN_RPC =
            Set.of("state", "admin_state", "quarantined", "status", "lease");

    private final TreeSet<String> paths = new TreeSet<>();
    private final TreeSet<String> mergePaths = new TreeSet<>();

    /** Starts with every field that the record sets, except its id. Maps and nested messages are merged. */
    public Masks(Message record) {
        record.getAllFields().forEach((field, value) -> {
            if (value instanceof RecordMeta meta) {
                meta.getLabelsMap().keySet().forEach(key -> mergePaths.add("meta.labels." + key));
                meta.getAnnotationsMap().keySet().forEach(key -> mergePaths.add("meta.annotations." + key));
            } else if (value instanceof FailoverPolicy || value instanceof PeerHealth) {
                ((Message) value)
                        .getAllFields()
                        .keySet()
                        .forEach(nested -> mergePaths.add(field.getName() + "." + nested.getName()));
            } else if (!field.getName().equals("id")) {
                paths.add(field.getName());
            }
        });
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

    /** Adds the path of a field. A nested one is merged. */
    public void add(String path) {
        (path.contains(".") ? mergePaths : paths).add(path);
    }

    /** Adds nested paths. One that has no value in the record is removed. */
    public Masks merge(List<String> nestedPaths) {
        mergePaths.addAll(nestedPaths);
        return this;
    }

    public List<String> mergePaths() {
        return List.copyOf(mergePaths);
    }

    /**
     * Returns the mask, or empty if there are only paths to merge.
     *
     * @throws RegistryException INVALID_REQUEST if there is nothing to update
     */
    public Optional<FieldMask> build() {
        if (paths.isEmpty() && mergePaths.isEmpty()) {
            throw RegistryException.invalid(
                    "nothing to update", "Specify at least one field to change (see --help), or --file.");
        }
        return paths.isEmpty()
                ? Optional.empty()
                : Optional.of(FieldMask.newBuilder().addAllPaths(paths).build());
    }
}
