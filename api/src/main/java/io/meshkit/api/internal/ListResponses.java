package io.meshkit.api.internal;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.List;

/** Finds the records in the response of any list RPC. They are in its first repeated field of messages. */
public final class ListResponses {
    private ListResponses() {}

    /** @throws IllegalArgumentException if the type is not the response of a list RPC */
    public static FieldDescriptor recordsField(Descriptor response) {
        for (FieldDescriptor field : response.getFields()) {
            if (field.isRepeated() && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && !field.isMapField()) {
                return field;
            }
        }
        throw new IllegalArgumentException(
                response.getFullName() + " is not the response of a list RPC: it has no repeated field of records");
    }

    public static List<?> records(Message response) {
        return (List<?>) response.getField(recordsField(response.getDescriptorForType()));
    }
}
