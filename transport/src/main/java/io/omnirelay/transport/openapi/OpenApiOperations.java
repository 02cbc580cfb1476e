package io.omnirelay.transport.openapi;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import io.meshkit.options.Annotations;
import io.meshkit.options.Scope;
import io.meshkit.options.VerbKind;
import io.meshkit.options.VerbRule;
import io.omnirelay.transport.internal.formats.Mapping;
import io.omnirelay.transport.transcoding.FieldPath;
import io.omnirelay.transport.transcoding.HttpBinding;
import io.omnirelay.transport.transcoding.MappedFields;
import io.omnirelay.transport.transcoding.ShortName;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Builds the OpenAPI operation object for each REST endpoint of an RPC: its parameters, request body, responses and
 * required access scope. It also collects the headers that the operations refer to, which {@link OpenApi} lists under
 * {@code components}.
 */
final class OpenApiOperations {
    private static final String JSON = "application/json";
    private static final String MERGE_PATCH = "application/merge-patch+json";
    private static final String EVENTS = "text/event-stream";

    private final Comments comments;
    private final Schemas schemas;
    private final Map<String, Object> requestHeaders = new TreeMap<>();
    private final Map<String, Object> responseHeaders = new TreeMap<>();

    private boolean hasConditionalGet;

    OpenApiOperations(Comments comments, Schemas schemas) {
        this.comments = comments;
        this.schemas = schemas;
    }

    /** Returns the header parameters referenced so far, keyed by the full name of the proto field that each maps to. */
    Map<String, Object> requestHeaders() {
        return requestHeaders;
    }

    /** Returns the response headers referenced so far, keyed by the full name of the proto field that each maps to. */
    Map<String, Object> responseHeaders() {
        return responseHeaders;
    }

    /** Returns true if any operation so far supports If-None-Match. */
    boolean hasConditionalGet() {
        return hasConditionalGet;
    }

    /** Builds the operation object. {@code pathNames} are the names of the path's variables, in order. */
    Mapping buildOperation(RpcEndpoint endpoint, List<String> pathNames) {
        MethodDescriptor rpc = endpoint.rpc();
        Mapping operation = Mapping.of("operationId", endpoint.operationId())
                .with("tags", List.of(rpc.getService().getName()))
                .with("summary", comments.summary(rpc))
                .withUnlessEmpty("description", comments.describeMethod(rpc));
        if (rpc.getOptions().getDeprecated()) {
            operation.put("deprecated", true);
        }
        operation.withUnlessEmpty("parameters", parameters(endpoint, pathNames));
        if (!endpoint.http().body().isEmpty()) {
            operation.put("requestBody", requestBody(endpoint, pathNames));
        }
        Mapping responses = Mapping.of("200", endpoint.http().fileField() == null ? response(rpc) : fileResponse());
        if (isConditionalGet(endpoint)) {
            hasConditionalGet = true;
            responses.put(ConditionalGetComponents.STATUS, ConditionalGetComponents.responseReference());
        }
        responses.put("default", Mapping.of("$ref", "#/components/responses/" + ProblemComponents.NAME));
        operation.put("responses", responses);
        // This proto option gives the RPC's required access scope and its kind, such as read or mutation.
        VerbRule rule = rpc.getOptions().getExtension(Annotations.rule);
        if (rule.getScope() != Scope.SCOPE_UNSPECIFIED) {
            operation.put(
                    "x-required-scope", "mesh." + withoutPrefix(rule.getScope().name(), "SCOPE_"));
        }
        if (rule.getKind() != VerbKind.VERB_KIND_UNSPECIFIED) {
            operation.put("x-verb-kind", withoutPrefix(rule.getKind().name(), "VERB_KIND_"));
        }
        operation.put("x-grpc-method", rpc.getService().getFullName() + "/" + rpc.getName());
        return operation;
    }

    private List<Object> parameters(RpcEndpoint endpoint, List<String> pathNames) {
        HttpBinding http = endpoint.http();
        List<Object> parameters = new ArrayList<>();
        Set<FieldPath> boundFields = new HashSet<>(http.variables());
        for (int i = 0; i < pathNames.size(); i++) {
            FieldPath path = http.variables().get(i);
            Mapping parameter = parameter("path", pathNames.get(i), path.last(), "")
                    .with("required", true)
                    .with("schema", schemas.valueSchema(path.last()));
            parameters.add(parameter);
        }
        if (http.bodyField() != null) {
            boundFields.add(http.bodyField());
        }
        http.queryFields().stream()
                .filter(path -> !hasHeader(path))
                .forEach(path -> parameters.add(queryParameter(path)));
        Set<String> seenHeaders = new HashSet<>();
        for (FieldPath path : MappedFields.ofHeaders(endpoint.rpc().getInputType())) {
            if (!boundFields.contains(path) && seenHeaders.add(path.header())) {
                parameters.add(headerParameter(path));
            }
        }
        if (isConditionalGet(endpoint)) {
            parameters.add(ConditionalGetComponents.parameterReference());
        }
        return parameters;
    }

    /** Returns true if the field or an enclosing one is mapped to a header, which is then documented instead. */
    private static boolean hasHeader(FieldPath path) {
        return path.fields().stream()
                .anyMatch(field ->
                        !field.getOptions().getExtension(Annotations.header).isEmpty());
    }

    private Mapping queryParameter(FieldPath path) {
        // Some nested fields have a shorter alias in the query, which is then documented as their name.
        ShortName shortName = ShortName.of(path);
        String name = shortName == null ? path.jsonName() : shortName.json();
        String alias = shortName == null ? "" : "Also accepted as `" + path.jsonName() + "`.";
        return parameter("query", name, path.last(), alias).with("schema", schemas.valueSchema(path.last()));
    }

    private Mapping headerParameter(FieldPath path) {
        FieldDescriptor field = path.last();
        requestHeaders.computeIfAbsent(
                field.getFullName(),
                _ -> parameter("header", path.header(), field, "").with("schema", schemas.valueSchema(field)));
        return Mapping.of("$ref", "#/components/parameters/" + field.getFullName());
    }

    private Mapping parameter(String location, String name, FieldDescriptor field, String additionalText) {
        return Mapping.of("name", name)
                .with("in", location)
                .withUnlessEmpty("description", comments.describeField(field, additionalText));
    }

    private Mapping requestBody(RpcEndpoint endpoint, List<String> pathNames) {
        Descriptor request = endpoint.rpc().getInputType();
        Mapping body = new Mapping();
        // Null if the body is the whole request message, rather than one of its fields.
        FieldPath bodyField = endpoint.http().bodyField();
        if (bodyField == null) {
            if (!pathNames.isEmpty()) {
                body.put(
                        "description",
                        "Fields that are in the path can be omitted. If present, they must match the path.");
            }
            body.put("content", content(request, schemas.schemaOf(request)));
            return body;
        }
        FieldDescriptor field = bodyField.last();
        body.withUnlessEmpty("description", comments.commentOf(field));
        Mapping content = content(field.getMessageType(), schemas.valueSchema(field));
        if (endpoint.method().equals("patch")) {
            content.put(MERGE_PATCH, Mapping.of("schema", schemas.valueSchema(field)));
        }
        return body.with("content", content).with("required", true);
    }

    private static Mapping fileResponse() {
        Mapping file = Mapping.of("type", "string").with("format", "binary");
        return Mapping.of("description", "The file. A failure after its first bytes aborts the response.")
                .with("content", Mapping.of("application/octet-stream", Mapping.of("schema", file)));
    }

    private Mapping response(MethodDescriptor rpc) {
        Descriptor type = rpc.getOutputType();
        Mapping schema = schemas.schemaOf(type);
        String comment = comments.describePayload(type);
        Mapping response = Mapping.of("description", comment.isEmpty() ? "The call succeeded." : comment);
        if (rpc.isServerStreaming()) {
            Mapping events = Mapping.of("type", "string")
                    .with(
                            "description",
                            "Server-sent events; the data of each is one JSON document. A failure after the"
                                    + " first is an event named"
                                    + " `error` whose data is a problem.")
                    .with("contentMediaType", JSON)
                    .with("contentSchema", schema);
            return response.with("content", Mapping.of(EVENTS, Mapping.of("schema", events)));
        }
        return response.withUnlessEmpty("headers", describeResponseHeaders(type))
                .with("content", content(type, schema));
    }

    private Map<String, Object> describeResponseHeaders(Descriptor response) {
        Map<String, Object> headers = new TreeMap<>();
        for (FieldPath path : MappedFields.ofHeaders(response)) {
            FieldDescriptor field = path.last();
            Mapping header = new Mapping().withUnlessEmpty("description", comments.commentOf(field));
            responseHeaders.putIfAbsent(field.getFullName(), header.with("schema", schemas.valueSchema(field)));
            headers.putIfAbsent(path.header(), Mapping.of("$ref", "#/components/headers/" + field.getFullName()));
        }
        return headers;
    }

    /** Returns true for a GET whose response has an ETag, and which therefore supports If-None-Match. */
    private static boolean isConditionalGet(RpcEndpoint endpoint) {
        return endpoint.method().equals("get")
                && !endpoint.rpc().isServerStreaming()
                && MappedFields.ofHeaders(endpoint.rpc().getOutputType()).stream()
                        .anyMatch(path -> path.header().equals("etag"));
    }

    /**
     * Describes the JSON body, and mentions the protobuf message only by name. Client generators merge the schemas of
     * all media types, so listing protobuf, which JSON Schema cannot describe, would leave the body untyped.
     */
    private static Mapping content(Descriptor type, Mapping schema) {
        Mapping json = Mapping.of("schema", schema).with("x-protobuf-message", type.getFullName());
        return Mapping.of(JSON, json);
    }

    private static String withoutPrefix(String name, String prefix) {
        return name.substring(prefix.length()).toLowerCase(Locale.ROOT);
    }
}
