package io.meshkit.domain.config;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import java.util.Map;
import java.util.TreeMap;

/** Applies a JSON merge patch (RFC 7396 §2) to a protobuf {@code Struct}, for the PatchConfig RPC. */
final class MergePatch {
    private MergePatch() {}

    /** Returns the patched target with its members sorted by name. Recursive, so the caller must limit the depth. */
    static Struct apply(Struct target, Struct patch) {
        TreeMap<String, Value> members = new TreeMap<>(target.getFieldsMap());
        for (Map.Entry<String, Value> member : patch.getFieldsMap().entrySet()) {
            String name = member.getKey();
            Value value = member.getValue();
            switch (value.getKindCase()) {
                case NULL_VALUE -> members.remove(name);
                case STRUCT_VALUE -> {
                    Value current = members.get(name);
                    // If the current value is not an object, getStructValue() returns an empty one, which the patch is
                    // applied to. Recursing, and not copying the patch, drops the nulls in it.
                    Struct base = current == null ? Struct.getDefaultInstance() : current.getStructValue();
                    members.put(
                            name,
                            Value.newBuilder()
                                    .setStructValue(apply(base, value.getStructValue()))
                                    .build());
                }
                case NUMBER_VALUE, STRING_VALUE, BOOL_VALUE, LIST_VALUE, KIND_NOT_SET -> members.put(name, value);
            }
        }
        return Struct.newBuilder().putAllFields(members).build();
    }
}
