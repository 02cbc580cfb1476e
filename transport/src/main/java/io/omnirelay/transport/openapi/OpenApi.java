package io.omnirelay.transport.openapi;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import io.omnirelay.transport.internal.formats.JsonWriter;
import io.omnirelay.transport.internal.formats.Mapping;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Generates the OpenAPI 3.1 document of the REST API from protobuf service descriptors. Each {@code google.api.http}
 * binding becomes an operation, each message that it uses becomes a schema, and the proto comments become the
 * descriptions.
 */
public final class OpenApi {
    private static final List<String> METHODS = List.of("get", "put", "post", "patch", "delete");
    private static final String CONVENTIONS = """
            Every body is JSON or, with content type `application/x-protobuf`, the message that \
            `x-protobuf-message` names.

            - 64-bit integers are JSON numbers. All of them (revisions, versions, positions) are below 2^53, so no \
            reader loses digits.
            - Enum values are written short, in lower case: `active`, `at-least`.
            - Times are RFC 3339 in UTC; durations are seconds with an s: `1.5s`.
            - A field that has a header can be given by that header, unless body or query give it. In the query it \
            goes by its path in the request: `read.level`, `options.requestId`.
            - Header `x-meshkit-timeout` (`5s`, `250ms`) says how long the caller waits for the answer.
            - An error is `application/problem+json` and says whether the mutation was applied.
            - `x-required-scope` names the scope that a caller must hold, `x-verb-kind` how the call is served: \
            `read` at the requested consistency, `mutation` through the replicated log, `node` by the node that \
            receives it.
            """;

    private final Comments comments;
    private final Schemas schemas;
    private final OpenApiOperations operations;
    private final Set<String> operationIds = new HashSet<>();
    /**
     * Maps each path, with its variable names removed, to the names that the first binding of that path uses. Later
     * bindings reuse them, because OpenAPI forbids paths that differ only in variable names.
     */
    private final Map<String, List<String>> pathNames = new HashMap<>();
    /** The operations, by path and then by HTTP method. */
    private final Map<String, Map<String, Object>> paths = new TreeMap<>();

    private OpenApi(Comments comments) {
        this.comments = comments;
        this.schemas = new Schemas(comments);
        this.operations = new OpenApiOperations(comments, schemas);
    }

    /**
     * Returns the document as UTF-8 JSON. The output does not depend on the order of the services.
     *
     * @param version the version of the server
     * @param services the services; RPCs without a {@code google.api.http} annotation are omitted
     * @param comments by full name, as {@link ProtoComments} reads them; may be empty
     * @throws IllegalArgumentException if two RPCs share a method and path, an annotation names an unknown field, or
     *     OpenAPI cannot express a method or path
     */
    public static byte[] document(
            String title, String version, List<ServiceDescriptor> services, Map<String, String> comments) {
        List<ServiceDescriptor> sortedServices = new ArrayList<>(services);
        sortedServices.sort(Comparator.comparing(ServiceDescriptor::getFullName));
        Mapping document =
                new OpenApi(new Comments(Map.copyOf(comments))).buildDocument(title, version, sortedServices);
        return (JsonWriter.indented(document) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    private Mapping buildDocument(String title, String version, List<ServiceDescriptor> services) {
        List<Object> tags = new ArrayList<>();
        for (ServiceDescriptor service : services) {
            List<RpcEndpoint> bindings = new ArrayList<>();
            for (MethodDescriptor rpc : service.getMethods()) {
                bindings.addAll(RpcEndpoint.of(rpc));
            }
            if (!bindings.isEmpty()) {
                Mapping tag = Mapping.of("name", service.getName())
                        .withUnlessEmpty("description", comments.describeService(service));
                tags.add(tag);
                bindings.forEach(this::addOperation);
            }
        }
        Mapping info = Mapping.of("title", title).with("version", version).with("description", CONVENTIONS);

        return Mapping.of("openapi", "3.1.0")
                .with("info", info)
                .with("servers", List.of(Mapping.of("url", "/")))
                .with("security", List.of(Mapping.of("mutualTLS", List.of()), Mapping.of("bearer", List.of())))
                .with("tags", tags)
                .with("paths", orderedPaths())
                .with("components", components());
    }

    private void addOperation(RpcEndpoint binding) {
        if (!operationIds.add(binding.operationId())) {
            throw new IllegalArgumentException("two RPCs would share the operationId " + binding.operationId());
        }
        List<String> names = pathNames.computeIfAbsent(binding.pathWithoutNames(), _ -> binding.variableNames());
        String path = binding.path(names);
        Map<String, Object> pathItem = paths.computeIfAbsent(path, _ -> new Mapping());
        if (pathItem.putIfAbsent(binding.method(), operations.buildOperation(binding, names)) != null) {
            throw new IllegalArgumentException("duplicate route " + binding.method() + " " + path + ", also bound by "
                    + binding.rpc().getFullName());
        }
    }

    private Mapping orderedPaths() {
        Mapping orderedPaths = new Mapping();
        paths.forEach((path, pathItem) -> {
            Mapping methods = new Mapping();
            METHODS.forEach(method -> methods.with(method, pathItem.get(method)));
            orderedPaths.put(path, methods);
        });
        return orderedPaths;
    }

    private Mapping components() {
        Map<String, Object> allSchemas = new TreeMap<>(schemas.all());
        allSchemas.put(ProblemComponents.NAME, ProblemComponents.schema());
        Mapping mutualTls =
                Mapping.of("type", "mutualTLS").with("description", "A client certificate that identifies the caller.");
        Mapping bearer = Mapping.of("type", "http")
                .with("scheme", "bearer")
                .with("description", "A token in the Authorization header.");
        Mapping security = Mapping.of("mutualTLS", mutualTls).with("bearer", bearer);

        Map<String, Object> responses = new TreeMap<>(Map.of(ProblemComponents.NAME, ProblemComponents.response()));
        Map<String, Object> parameters = new TreeMap<>(operations.requestHeaders());
        if (operations.hasConditionalGet()) {
            responses.put(ConditionalGetComponents.RESPONSE, ConditionalGetComponents.response());
            parameters.put(ConditionalGetComponents.PARAMETER, ConditionalGetComponents.parameter());
        }
        return Mapping.of("schemas", allSchemas)
                .with("responses", responses)
                .withUnlessEmpty("parameters", parameters)
                .withUnlessEmpty("headers", operations.responseHeaders())
                .with("securitySchemes", security);
    }
}
