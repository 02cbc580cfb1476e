package io.omnirelay.transport.transcoding;

import com.google.api.AnnotationsProto;
import com.google.api.HttpRule;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One parsed {@code google.api.http} rule of an RPC: its HTTP method and path, and which request fields come from the
 * path, the body and the query.
 *
 * @param method {@code GET}, {@code PUT}, {@code POST}, {@code PATCH} or {@code DELETE}
 * @param body {@code *} for the whole request, the name of a field, or empty for no body
 * @param variables the fields set from the path, in its order
 * @param bodyField the message field set from the body; null if the body is the whole request or absent
 * @param queryFields the fields that can be set from the query
 * @param fileField the bytes field of a streamed response whose values make up the response's body; null if the
 *     response consists of messages
 */
public record HttpBinding(
        String method,
        PathTemplate path,
        String body,
        List<FieldPath> variables,
        @Nullable FieldPath bodyField,
        List<FieldPath> queryFields,
        @Nullable FieldDescriptor fileField) {
    private static final String WHOLE_REQUEST = "*";

    /**
     * Returns the RPC's main binding followed by its additional ones; none if it has no annotation.
     *
     * @throws IllegalArgumentException if the annotation uses an unsupported feature
     */
    public static List<HttpBinding> of(MethodDescriptor rpc) {
        if (!rpc.getOptions().hasExtension(AnnotationsProto.http)) {
            return List.of();
        }
        HttpRule rule = rpc.getOptions().getExtension(AnnotationsProto.http);
        return Stream.concat(Stream.of(rule), rule.getAdditionalBindingsList().stream())
                .map(httpRule -> of(rpc, httpRule))
                .toList();
    }

    private static HttpBinding of(MethodDescriptor rpc, HttpRule rule) {
        PathTemplate path = PathTemplate.parse(
                switch (rule.getPatternCase()) {
                    case GET -> rule.getGet();
                    case PUT -> rule.getPut();
                    case POST -> rule.getPost();
                    case DELETE -> rule.getDelete();
                    case PATCH -> rule.getPatch();
                    case CUSTOM, PATTERN_NOT_SET ->
                        throw new IllegalArgumentException(
                                "missing or unsupported method in the HTTP rule of " + rpc.getFullName());
                });
        Descriptor request = rpc.getInputType();
        List<FieldPath> variables = path.variables().stream()
                .map(name -> FieldPath.require(request, name))
                .toList();
        boolean isWholeRequest = rule.getBody().equals(WHOLE_REQUEST);
        FieldPath bodyField = rule.getBody().isEmpty() || isWholeRequest ? null : bodyField(request, rule.getBody());
        Set<String> boundPaths = Stream.concat(variables.stream(), Stream.ofNullable(bodyField))
                .map(FieldPath::protoName)
                .collect(Collectors.toSet());
        return new HttpBinding(
                rule.getPatternCase().name(),
                path,
                rule.getBody(),
                variables,
                bodyField,
                isWholeRequest ? List.of() : MappedFields.ofQuery(request, boundPaths),
                rule.getResponseBody().isEmpty() ? null : fileField(rpc, rule.getResponseBody()));
    }

    private static FieldDescriptor fileField(MethodDescriptor rpc, String name) {
        FieldDescriptor field = rpc.getOutputType().findFieldByName(name);
        if (!rpc.isServerStreaming()
                || field == null
                || field.isRepeated()
                || field.getType() != FieldDescriptor.Type.BYTES) {
            throw new IllegalArgumentException(
                    "response_body must be a bytes field of a stream in the HTTP rule of " + rpc.getFullName());
        }
        return field;
    }

    private static FieldPath bodyField(Descriptor request, String name) {
        FieldPath path = FieldPath.require(request, name);
        if (path.last().getJavaType() != FieldDescriptor.JavaType.MESSAGE
                || path.last().isRepeated()) {
            throw new IllegalArgumentException(
                    "the body field must be a message: " + path.last().getFullName());
        }
        return path;
    }
}
