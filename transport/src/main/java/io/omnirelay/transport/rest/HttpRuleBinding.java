package io.omnirelay.transport.rest;

import com.google.protobuf.Descriptors;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.FieldMask;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerMethodDefinition;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.meshkit.api.RegistryException;
import io.meshkit.options.Annotations;
import io.meshkit.options.VerbKind;
import io.omnirelay.transport.DeepMessages;
import io.omnirelay.transport.NegotiatedTransport.Encoding;
import io.omnirelay.transport.http.RequestHead;
import io.omnirelay.transport.json.NamedFields;
import io.omnirelay.transport.json.ProtoJson;
import io.omnirelay.transport.transcoding.FieldPath;
import io.omnirelay.transport.transcoding.HttpBinding;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Builds the request message of an RPC from a REST request, following one of its {@code google.api.http} rules.
 *
 * <p>A field is filled from the path, else the body, else the query, else the header named by its
 * {@code meshkit.v1.header} option. A field in both path and body must have the same value. If the body maps to one
 * field and the request's {@code update_mask} is empty, the mask is set to the fields that the JSON mentions. The
 * nested paths of a merge patch go to {@code merge_paths}, if the request has that field.
 */
final class HttpRuleBinding {
    private final ServerMethodDefinition<?, ?> method;
    private final Descriptors.MethodDescriptor descriptor;
    private final HttpBinding httpBinding;
    private final Message prototype;
    private final @Nullable FieldPath updateMask;
    private final @Nullable FieldPath mergePaths;
    private final QueryBinding query;
    private final HeaderBindings requestHeaders;
    private final HeaderBindings responseHeaders;

    private HttpRuleBinding(
            ServerMethodDefinition<?, ?> method, Descriptors.MethodDescriptor descriptor, HttpBinding httpBinding) {
        this.method = method;
        this.descriptor = descriptor;
        this.httpBinding = httpBinding;
        this.prototype = prototype(method.getMethodDescriptor());
        Descriptor input = descriptor.getInputType();
        this.updateMask = httpBinding.bodyField() == null ? null : findUpdateMask(input);
        this.mergePaths = updateMask == null ? null : FieldPath.find(input, "merge_paths");
        this.query = new QueryBinding(httpBinding.queryFields());
        this.requestHeaders = HeaderBindings.of(input);
        this.responseHeaders = HeaderBindings.of(descriptor.getOutputType());
    }

    /**
     * Returns a method's bindings; empty if it has no rule or is client-streaming.
     *
     * @throws IllegalArgumentException if a rule uses an unsupported feature
     */
    static List<HttpRuleBinding> of(ServerMethodDefinition<?, ?> method) {
        MethodType type = method.getMethodDescriptor().getType();
        if (!(method.getMethodDescriptor().getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier schema)
                || !(type == MethodType.UNARY || type == MethodType.SERVER_STREAMING)) {
            return List.of();
        }
        Descriptors.MethodDescriptor descriptor = schema.getMethodDescriptor();
        return HttpBinding.of(descriptor).stream()
                .map(httpBinding -> new HttpRuleBinding(method, descriptor, httpBinding))
                .toList();
    }

    private static Message prototype(MethodDescriptor<?, ?> method) {
        if (method.getRequestMarshaller() instanceof MethodDescriptor.PrototypeMarshaller<?> marshaller
                && marshaller.getMessagePrototype() instanceof Message message) {
            return message;
        }
        throw new IllegalArgumentException("not a protobuf method: " + method.getFullMethodName());
    }

    private static @Nullable FieldPath findUpdateMask(Descriptor input) {
        FieldPath path = FieldPath.find(input, "update_mask");
        boolean isMask = path != null
                && path.last().getJavaType() == FieldDescriptor.JavaType.MESSAGE
                && path.last().getMessageType().getFullName().equals("google.protobuf.FieldMask");
        return isMask ? path : null;
    }

    ServerMethodDefinition<?, ?> method() {
        return method;
    }

    HttpBinding http() {
        return httpBinding;
    }

    HeaderBindings responseHeaders() {
        return responseHeaders;
    }

    /** Returns true if the RPC is annotated as a read. */
    boolean isRead() {
        return descriptor.getOptions().getExtension(Annotations.rule).getKind() == VerbKind.VERB_KIND_READ;
    }

    /** Returns the type of the message in the request's body. */
    Descriptors.Descriptor bodyType() {
        FieldPath field = httpBinding.bodyField();
        return field == null ? prototype.getDescriptorForType() : field.last().getMessageType();
    }

    boolean isServerStreaming() {
        return method.getMethodDescriptor().getType() == MethodType.SERVER_STREAMING;
    }

    /**
     * Builds the request message.
     *
     * @param values the decoded values of the path's variables
     * @param encoding the encoding of the body
     * @throws RegistryException INVALID_REQUEST if the request is malformed
     */
    Message buildRequest(List<String> values, RequestHead head, byte[] content, Encoding encoding) {
        Message.Builder request = prototype.newBuilderForType();
        // Plain JSON is a merge patch too, so that setting one label does not remove the others.
        boolean isPatch = mergePaths != null && content.length > 0 && encoding == Encoding.JSON;
        NamedFields mentionedFields =
                content.length == 0 ? NamedFields.NONE : readBody(request, content, encoding, isPatch);
        query.fill(request, head.query());
        for (int i = 0; i < values.size(); i++) {
            fillVariable(request, httpBinding.variables().get(i), values.get(i));
        }
        if (updateMask != null && !updateMask.isSet(request)) {
            // whole() lists the fields that the body replaces entirely, and within() the nested paths that a merge
            // patch changes.
            List<String> maskPaths = withoutVariables(mentionedFields.whole());
            if (!maskPaths.isEmpty()) {
                Message mask = FieldMask.newBuilder().addAllPaths(maskPaths).build();
                updateMask.parent(request).setField(updateMask.last(), mask);
            }
            if (isPatch && mergePaths != null) {
                // An empty patch gets one empty path, so that the service still sees a patch and changes nothing.
                List<String> nestedPaths =
                        maskPaths.isEmpty() && mentionedFields.within().isEmpty()
                                ? List.of("")
                                : mentionedFields.within();
                nestedPaths.forEach(path -> mergePaths.set(request, path));
            }
        }
        requestHeaders.fill(request, head.headers());
        return request.build();
    }

    private void fillVariable(Message.Builder request, FieldPath path, String value) {
        Object bodyValue = path.read(request);
        try {
            path.set(request, value);
        } catch (IllegalArgumentException e) {
            throw RegistryException.invalidField(
                    path.jsonName(), "\"" + path.jsonName() + "\" in the path " + e.getMessage(), "");
        }
        if (bodyValue != null && !bodyValue.equals(path.read(request))) {
            throw RegistryException.invalidField(
                    path.jsonName(),
                    "\"" + path.jsonName() + "\" is \"" + value + "\" in the path, but \"" + bodyValue
                            + "\" in the body",
                    "Omit the field from the body.");
        }
    }

    /** Parses the body into the request, and returns the fields that it mentions if they form an update mask. */
    private NamedFields readBody(Message.Builder request, byte[] content, Encoding encoding, boolean isPatch) {
        if (httpBinding.body().isEmpty()) {
            throw RegistryException.invalid(
                    httpBinding.method() + " " + httpBinding.path().text() + " takes no body", "");
        }
        FieldPath bodyField = httpBinding.bodyField();
        if (bodyField == null) {
            parseInto(request, content, encoding);
            return NamedFields.NONE;
        }
        Message.Builder parent = bodyField.parent(request);
        Message.Builder bodyBuilder = parent.newBuilderForField(bodyField.last());
        NamedFields mentionedFields = NamedFields.NONE;
        if (isPatch) {
            mentionedFields = ProtoJson.parseMergePatch(content, bodyBuilder);
        } else {
            parseInto(bodyBuilder, content, encoding);
        }
        parent.setField(bodyField.last(), bodyBuilder.build());
        return mentionedFields;
    }

    private static void parseInto(Message.Builder builder, byte[] content, Encoding encoding) {
        if (encoding == Encoding.JSON) {
            ProtoJson.parse(content, builder);
            return;
        }
        try {
            DeepMessages.merge(UnsafeByteOperations.unsafeWrap(content), builder);
        } catch (IOException e) {
            throw RegistryException.invalid(
                    "the request body is not a valid "
                            + builder.getDescriptorForType().getFullName() + ": " + e.getMessage(),
                    "");
        }
    }

    /** Removes the fields that are path variables: they identify the record and are not being updated. */
    private List<String> withoutVariables(List<String> mentionedFields) {
        Set<String> pathVariables = new HashSet<>(httpBinding.path().variables());
        return mentionedFields.stream()
                .filter(name -> !pathVariables.contains(httpBinding.body() + "." + name))
                .toList();
    }
}
