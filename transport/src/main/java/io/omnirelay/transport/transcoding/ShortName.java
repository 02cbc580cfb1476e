package io.omnirelay.transport.transcoding;

import com.google.protobuf.Descriptors.FieldDescriptor;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A shorter alias for a nested request field in a REST query string. {@code page.size} can be written {@code pageSize},
 * and the other fields of {@code page} and {@code watch} can be written without their prefix.
 *
 * @param json the alias in JSON spelling, such as {@code pageSize}
 * @param proto the alias in proto spelling, such as {@code page_size}
 */
public record ShortName(String json, String proto) {
    private static final Set<String> ALIASED_PARENT_FIELDS = Set.of("page", "watch");

    /** Returns the field's alias, or null if it has none or the alias is the name of another request field. */
    public static @Nullable ShortName of(FieldPath path) {
        FieldDescriptor parentField = path.fields().getFirst();
        if (path.fields().size() != 2 || !ALIASED_PARENT_FIELDS.contains(parentField.getName())) {
            return null;
        }
        ShortName name = path.protoName().equals("page.size")
                ? new ShortName("pageSize", "page_size")
                : new ShortName(path.last().getJsonName(), path.last().getName());
        return parentField.getContainingType().findFieldByName(name.proto) == null ? name : null;
    }
}
