package io.omnirelay.transport.openapi;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import io.meshkit.options.Annotations;
import io.meshkit.options.Scope;
import io.meshkit.options.VerbKind;
import io.meshkit.options.VerbRule;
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

/** Makes the operation of a binding, and with it the headers and schemas that it refers to. */
final class Operations {
    private static final String JSON = "application/json";
    private static final String MERGE_PATCH = "application/merge-patch+json";
    private static final String EVENTS = "text/event-stream";

    private final Comments comments;
    private final Schemas schemas;
    private final Map<String, Object> requestHeaders = new TreeMap<>();
    private final Map<String, Object> responseHeaders = new TreeMap<>();

    private boolean hasConditional;

    Operations(Comments comments, Schemas schemas) {
        this.comments = comments;
        this.schemas = schemas;
    }

    /** The header parameters referred to so far, by the full name of their field. */
    Map<String, Object> requestHeaders() {
        return requestHeaders;
    }

    /** The response headers referred to so far, by the full name of their field. */
    Map<String, Object> responseHeaders() {
        return responseHeaders;
    }

    /** Whether an operation so far answers to If-None-Match. */
    boolean hasConditional() {
        return hasConditional;
    }

    /** @param pathNames the names of the path's variables in the document, in order */
    Map<String, Object> of(Binding binding, List<String> pathNames) {
        MethodDescriptor verb = binding.verb();
        Map<String, Object> operation = JsonValues.object();
        operation.put("operationId", binding.operationId());
        operation.put("tags", List.of(verb.getService().getName()));
        operation.put("summary", comments.summary(verb));
        JsonValues.putUnlessEmpty(operation, "description", comments.ofMethod(verb));
        if (verb.getOptions().getDeprecated()) {
            operation.put("deprecated", true);
        }
        JsonValues.putUnlessEmpty(operation, "parameters", parameters(binding, pathNames));
        if (!binding.http().body().isEmpty()) {
            operation.put("requestBody", requestBody(binding, pathNames));
        }
        Map<String, Object> responses = JsonValues.object("200", response(verb));
        if (isConditional(binding)) {
            hasConditional = true;
            responses.put(Conditional.STATUS, Conditional.responseReference());
        }
        responses.put("default", JsonValues.object("$ref", "#/components/responses/" + Problems.NAME));
        operation.put("responses", responses);
        VerbRule rule = verb.getOptions().getExtension(Annotations.rule);
        if (rule.getScope() != Scope.SCOPE_UNSPECIFIED) {
            operation.put(
                    "x-required-scope", "mesh." + withoutPrefix(rule.getScope().name(), "SCOPE_"));
        }
        if (rule.getKind() != VerbKind.VERB_KIND_UNSPECIFIED) {
            operation.put("x-verb-kind", withoutPrefix(rule.getKind().name(), "VERB_KIND_"));
        }
        operation.put("x-grpc-method", verb.getService().getFullName() + "/" + verb.getName());
        return operation;
    }

    private List<Object> parameters(Binding binding, List<String> pathNames) {
        HttpBinding http = binding.http();
        List<Object> parameters = new ArrayList<>();
        Set<FieldPath> taken = new HashSet<>(http.variables());
        for (int i = 0; i < pathNames.size(); i++) {
            FieldPath path = http.variables().get(i);
            Map<String, Object> parameter = parameter("path", pathNames.get(i), path.last(), "");
            parameter.put("required", true);
            parameter.put("schema", schemas.value(path.last()));
            parameters.add(parameter);
        }
        if (http.bodyField() != null) {
            taken.add(http.bodyField());
        }
        http.queryFields().stream()
                .filter(path -> !hasHeader(path))
                .forEach(path -> parameters.add(queryParameter(path)));
        Set<String> seen = new HashSet<>();
        for (FieldPath path : MappedFields.ofHeaders(binding.verb().getInputType())) {
            if (!taken.contains(path) && seen.add(path.header())) {
                parameters.add(headerParameter(path));
            }
        }
        if (isConditional(binding)) {
            parameters.add(Conditional.parameterReference());
        }
        return parameters;
    }

    /** Whether a header gives the field, or a message that holds it: that is the way to show. */
    private static boolean hasHeader(FieldPath path) {
        return path.fields().stream()
                .anyMatch(field ->
                        !field.getOptions().getExtension(Annotations.header).isEmpty());
    }

    private Map<String, Object> queryParameter(FieldPath path) {
        ShortName shortName = ShortName.of(path);
        String name = shortName == null ? path.jsonName() : shortName.json();
        String alias = shortName == null ? "" : "Also accepted as `" + path.jsonName() + "`.";
        Map<String, Object> parameter = parameter("query", name, path.last(), alias);
        parameter.put("schema", schemas.value(path.last()));
        return parameter;
    }

    private Map<String, Object> headerParameter(FieldPath path) {
        FieldDescriptor field = path.last();
        requestHeaders.computeIfAbsent(field.getFullName(), unused -> {
            Map<String, Object> parameter = parameter("header", path.header(), field, "");
            parameter.put("schema", schemas.value(field));
            return parameter;
        });
        return JsonValues.object("$ref", "#/components/parameters/" + field.getFullName());
    }

    private Map<String, Object> parameter(String in, String name, FieldDescriptor field, String more) {
        Map<String, Object> parameter = JsonValues.object("name", name);
        parameter.put("in", in);
        JsonValues.putUnlessEmpty(parameter, "description", comments.ofField(field, more));
        return parameter;
    }

    private Map<String, Object> requestBody(Binding binding, List<String> pathNames) {
        Descriptor request = binding.verb().getInputType();
        Map<String, Object> body = JsonValues.object();
        FieldPath bodyField = binding.http().bodyField();
        if (bodyField == null) {
            if (!pathNames.isEmpty()) {
                body.put("description", "What the path gives may be left out; if it is there, it must agree.");
            }
            body.put("content", content(request, schemas.of(request)));
            return body;
        }
        FieldDescriptor field = bodyField.last();
        JsonValues.putUnlessEmpty(body, "description", comments.of(field));
        Map<String, Object> content = content(field.getMessageType(), schemas.value(field));
        if (binding.method().equals("patch")) {
            content.put(MERGE_PATCH, JsonValues.object("schema", schemas.value(field)));
        }
        body.put("content", content);
        body.put("required", true);
        return body;
    }

    private Map<String, Object> response(MethodDescriptor verb) {
        Descriptor type = verb.getOutputType();
        Map<String, Object> schema = schemas.of(type);
        String comment = comments.of(type);
        Map<String, Object> response =
                JsonValues.object("description", comment.isEmpty() ? "The call succeeded." : comment);
        if (verb.isServerStreaming()) {
            Map<String, Object> events = JsonValues.object("type", "string");
            events.put(
                    "description",
                    "Server-sent events; the data of each is one JSON document. A failure after the first is an event named"
                            + " `error` whose data is a problem.");
            events.put("contentMediaType", JSON);
            events.put("contentSchema", schema);
            response.put("content", JsonValues.object(EVENTS, JsonValues.object("schema", events)));
            return response;
        }
        JsonValues.putUnlessEmpty(response, "headers", headers(type));
        response.put("content", content(type, schema));
        return response;
    }

    private Map<String, Object> headers(Descriptor response) {
        Map<String, Object> headers = new TreeMap<>();
        for (FieldPath path : MappedFields.ofHeaders(response)) {
            FieldDescriptor field = path.last();
            responseHeaders.computeIfAbsent(field.getFullName(), unused -> {
                Map<String, Object> header = JsonValues.object();
                JsonValues.putUnlessEmpty(header, "description", comments.of(field));
                header.put("schema", schemas.value(field));
                return header;
            });
            headers.putIfAbsent(
                    path.header(), JsonValues.object("$ref", "#/components/headers/" + field.getFullName()));
        }
        return headers;
    }

    /** Whether the answer has an entity tag that spares a caller what it has already. */
    private static boolean isConditional(Binding binding) {
        return binding.method().equals("get")
                && !binding.verb().isServerStreaming()
                && MappedFields.ofHeaders(binding.verb().getOutputType()).stream()
                        .anyMatch(path -> path.header().equals("etag"));
    }

    /**
     * JSON by its schema. Protobuf gets only the name of its message: generators of clients merge the types of all media
     * types, and one that JSON Schema cannot describe would leave the body without a type.
     */
    private static Map<String, Object> content(Descriptor type, Map<String, Object> schema) {
        Map<String, Object> json = JsonValues.object("schema", schema);
        json.put("x-protobuf-message", type.getFullName());
        return JsonValues.object(JSON, json);
    }

    private static String withoutPrefix(String name, String prefix) {
        return name.substring(prefix.length()).toLowerCase(Locale.ROOT);
    }
}
