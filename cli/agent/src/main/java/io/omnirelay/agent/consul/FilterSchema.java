package io.omnirelay.agent.consul;

import com.google.gson.JsonObject;
import io.omnirelay.agent.consul.filter.FilterParser;
import io.omnirelay.agent.consul.http.ApiException;
import io.omnirelay.agent.consul.http.Request;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The fields that the {@code filter} parameter can select in each kind of answer. Fields whose values differ from
 * Consul's, such as node ids and the output of checks, are left out, because a filter would select other instances.
 */
enum FilterSchema {
    NODE,
    SERVICE,
    CHECK,
    HEALTH_ENTRY,
    CATALOG_ENTRY;

    /** Returns the request's filter, which accepts everything if there is none. */
    Predicate<JsonObject> filter(Request request) {
        if (request.value("filter").isBlank()) {
            return _ -> true;
        }
        Predicate<JsonObject> filter = refusingErrors(() -> FilterParser.parse(request.value("filter"), fields()));
        return entry -> refusingErrors(() -> filter.test(entry));
    }

    private static <T> T refusingErrors(Supplier<T> step) {
        try {
            return step.get();
        } catch (IllegalArgumentException e) {
            throw ApiException.unsupported("Cannot apply the filter: " + e.getMessage() + ".");
        }
    }

    private JsonObject fields() {
        Map<String, String> map = Map.of(FilterParser.ANY_KEY, "");
        List<String> list = List.of("");
        return switch (this) {
            case NODE -> withTexts(ConsulJson.object("Meta", map), "Node", "Address", "Datacenter");
            case SERVICE ->
                withTexts(
                        ConsulJson.object(
                                "Tags",
                                list,
                                "Meta",
                                map,
                                "Port",
                                0,
                                "Weights",
                                Map.of("Passing", 0, "Warning", 0),
                                "EnableTagOverride",
                                false,
                                "Connect",
                                Map.of("Native", false)),
                        "ID",
                        "Service",
                        "Address",
                        "Kind",
                        "SocketPath");
            case CHECK ->
                withCheckResult(
                        withTexts(ConsulJson.object("ServiceTags", list), "CheckID", "ServiceID", "ServiceName"));
            // The checks of a node appear as those of its instances, so their ids would select other instances.
            case HEALTH_ENTRY ->
                ConsulJson.object(
                        "Node",
                        NODE.fields(),
                        "Service",
                        SERVICE.fields(),
                        "Checks",
                        List.of(withCheckResult(new JsonObject())));
            case CATALOG_ENTRY -> ConsulJson.flatten(NODE.fields(), SERVICE.fields());
        };
    }

    private static JsonObject withCheckResult(JsonObject fields) {
        return withTexts(fields, "Node", "Name", "Status", "Notes", "Type");
    }

    private static JsonObject withTexts(JsonObject fields, String... names) {
        Stream.of(names).forEach(name -> fields.addProperty(name, ""));
        return fields;
    }
}
