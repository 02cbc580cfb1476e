package io.meshkit.domain;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.options.Annotations;
import io.meshkit.options.LaterValues;
import io.meshkit.v1.Command;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Finds the "gated" fields and values of a protobuf message: those that the protos annotate with a feature level above
 * the first. A feature level is a cluster-wide version that is raised once all members are upgraded; until then, older
 * members do not know these fields. The server uses this class to find the level that a request needs, and the state
 * machine to strip fields above the quorum's level.
 *
 * <p>Immutable and thread-safe.
 */
public final class FeatureGatedFields {
    public static final FeatureGatedFields FOR_COMMANDS = new FeatureGatedFields(Command.getDescriptor());

    /** Maps a message's full name to its fields that need a later level, or may contain fields that do. */
    private final TreeMap<String, List<FieldDescriptor>> gatedFields = new TreeMap<>();

    public FeatureGatedFields(Descriptor root) {
        TreeMap<String, Descriptor> messagesByName = new TreeMap<>();
        collectReachable(root, messagesByName);
        // Repeats until nothing changes, because a gated field also gates the fields of the messages that contain it.
        boolean changed = true;
        while (changed) {
            changed = false;
            for (Descriptor message : messagesByName.values()) {
                List<FieldDescriptor> fields =
                        message.getFields().stream().filter(this::isGated).toList();
                if (!fields.isEmpty() && !fields.equals(gatedFields.put(message.getFullName(), fields))) {
                    changed = true;
                }
            }
        }
    }

    /** Returns the feature level at which all members of a quorum know every field that the message uses. */
    public int requiredLevel(Message message) {
        int highestLevel = FeatureLevel.FIRST;
        OneofDescriptor oneof = null;
        FieldDescriptor setOneofField = null;
        for (FieldDescriptor field : gatedFieldsOf(message)) {
            // Look up each oneof only once: testing all of its fields takes as long as deciding the command.
            if (!Objects.equals(field.getContainingOneof(), oneof)) {
                oneof = field.getContainingOneof();
                setOneofField = oneof == null ? null : message.getOneofFieldDescriptor(oneof);
            }
            if (oneof != null && !field.equals(setOneofField)) {
                continue;
            }
            for (Object value : values(message, field)) {
                highestLevel = Math.max(highestLevel, introducedAtLevel(field));
                if (value instanceof Message nested) {
                    highestLevel = Math.max(highestLevel, requiredLevel(nested));
                } else if (value instanceof EnumValueDescriptor constant) {
                    highestLevel = Math.max(highestLevel, introducedAtLevel(constant));
                } else if (value instanceof String text) {
                    highestLevel = Math.max(highestLevel, introducedAtLevel(field, text));
                }
            }
        }
        return highestLevel;
    }

    /** Returns the message as a member of that feature level sees it, without newer fields. */
    @SuppressWarnings("unchecked")
    public <M extends Message> M stripFieldsAbove(int level, M message) {
        if (requiredLevel(message) <= level) {
            return message;
        }
        Message.Builder stripped = message.toBuilder();
        for (FieldDescriptor field : gatedFieldsOf(message)) {
            List<Object> values = values(message, field);
            if (introducedAtLevel(field) > level) {
                stripped.clearField(field);
            } else if (!values.isEmpty() && values.getFirst() instanceof Message) {
                List<Message> nested = values.stream()
                        .map(value -> stripFieldsAbove(level, (Message) value))
                        .toList();
                stripped.setField(field, field.isRepeated() ? nested : nested.getFirst());
            }
        }
        return (M) stripped.build();
    }

    private List<FieldDescriptor> gatedFieldsOf(Message message) {
        return gatedFields.isEmpty()
                ? List.of()
                : gatedFields.getOrDefault(message.getDescriptorForType().getFullName(), List.of());
    }

    private boolean isGated(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case MESSAGE ->
                introducedAtLevel(field) > FeatureLevel.FIRST
                        || gatedFields.containsKey(field.getMessageType().getFullName());
            case ENUM ->
                introducedAtLevel(field) > FeatureLevel.FIRST
                        || field.getEnumType().getValues().stream()
                                .anyMatch(value -> introducedAtLevel(value) > FeatureLevel.FIRST);
            default ->
                introducedAtLevel(field) > FeatureLevel.FIRST
                        || field.getOptions().hasExtension(Annotations.laterValues);
        };
    }

    private static void collectReachable(Descriptor message, TreeMap<String, Descriptor> messagesByName) {
        if (messagesByName.putIfAbsent(message.getFullName(), message) == null) {
            for (FieldDescriptor field : message.getFields()) {
                if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                    collectReachable(field.getMessageType(), messagesByName);
                }
            }
        }
    }

    @SuppressWarnings("unchecked")
    private static List<Object> values(Message message, FieldDescriptor field) {
        if (field.isRepeated()) {
            return (List<Object>) message.getField(field);
        }
        return message.hasField(field) ? List.of(message.getField(field)) : List.of();
    }

    private static int introducedAtLevel(FieldDescriptor field) {
        return Math.max(FeatureLevel.FIRST, field.getOptions().getExtension(Annotations.level));
    }

    /**
     * Returns the level at which a string field's value was introduced, according to its {@code later_values} option.
     */
    private static int introducedAtLevel(FieldDescriptor field, String text) {
        LaterValues laterValues = field.getOptions().getExtension(Annotations.laterValues);
        return laterValues.getValuesList().contains(text) ? laterValues.getLevel() : FeatureLevel.FIRST;
    }

    private static int introducedAtLevel(EnumValueDescriptor value) {
        return Math.max(FeatureLevel.FIRST, value.getOptions().getExtension(Annotations.valueLevel));
    }
}
