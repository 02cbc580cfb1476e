package io.omnirelay.agent.consul;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.omnirelay.agent.consul.CatalogInstance.Check;
import io.omnirelay.agent.consul.CatalogInstance.Node;
import io.omnirelay.agent.consul.http.ConsulResponse;
import io.omnirelay.agent.consul.http.ConsulRoute;
import io.omnirelay.agent.consul.http.Request;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The reads under {@code /v1/agent}, which describe this host. During a migration, they include Consul's entries. */
final class AgentReads {
    private static final String MAINTENANCE = "maintenance";

    /** From the best to the worst. */
    private static final List<String> STATUSES =
            List.of(CatalogInstance.PASSING, CatalogInstance.WARNING, CatalogInstance.CRITICAL, MAINTENANCE);

    private final ConsulSettings settings;
    private final Registrations registrations;
    private final @Nullable OldConsul oldConsul;

    AgentReads(ConsulSettings settings, Registrations registrations, @Nullable OldConsul oldConsul) {
        this.settings = settings;
        this.registrations = registrations;
        this.oldConsul = oldConsul;
    }

    List<ConsulRoute> routes() {
        return List.of(
                read("self", (request, _) -> ConsulResponse.json(request, self())),
                read("services", (request, _) -> filtered(request, FilterSchema.SERVICE, services())),
                read("service/", this::service),
                read("checks", (request, _) -> filtered(request, FilterSchema.CHECK, checks())),
                read("health/service/id/", this::health, "format"),
                read("health/service/name/", this::health, "format"));
    }

    private static ConsulRoute read(String path, ConsulRoute.Handler handler, String... parameters) {
        return new ConsulRoute("GET", "/v1/agent/" + path, List.of(parameters), handler);
    }

    private static ConsulResponse filtered(Request request, FilterSchema schema, JsonObject byId) {
        Predicate<JsonObject> filter = schema.filter(request);
        byId.entrySet().removeIf(entry -> !filter.test(entry.getValue().getAsJsonObject()));
        return ConsulResponse.object(request, byId);
    }

    private JsonObject self() {
        Node node = settings.node();
        return ConsulJson.object(
                "Config",
                        ConsulJson.object(
                                "Datacenter", settings.datacenter(),
                                "NodeName", node.name(),
                                "NodeID", ConsulJson.nodeId(node),
                                "Server", false,
                                "Version", ConsulApi.VERSION),
                "Member", ConsulJson.object("Name", node.name(), "Addr", node.address(), "Status", 1),
                "Meta", node.meta());
    }

    private JsonObject services() throws InterruptedException {
        JsonObject services = oldConsul == null ? new JsonObject() : oldConsul.object("/v1/agent/services");
        for (CatalogInstance instance : registrations.instances()) {
            services.add(instance.service().id(), ConsulJson.service(instance.service()));
        }
        return services;
    }

    private ConsulResponse service(Request request, String id) throws InterruptedException {
        JsonElement service = services().get(id);
        return service == null ? AgentRoutes.unknown("service", id) : ConsulResponse.json(request, service);
    }

    private JsonObject checks() throws InterruptedException {
        JsonObject checks = oldConsul == null ? new JsonObject() : oldConsul.object("/v1/agent/checks");
        for (CatalogInstance instance : registrations.ownResults()) {
            instance.checks()
                    .forEach(check -> checks.add(check.id(), ConsulJson.indexed(ConsulJson.check(instance, check), 0)));
        }
        return checks;
    }

    /** Load balancers call this as a health check, so the HTTP status reflects the worst instance. */
    private ConsulResponse health(Request request, String name) {
        boolean isById = request.path().startsWith("/v1/agent/health/service/id/");
        List<CatalogInstance> instances = registrations.instances().stream()
                .filter(each -> name.equals(
                        isById ? each.service().id() : each.service().name()))
                .toList();
        if (instances.isEmpty()) {
            return AgentRoutes.unknown("service", name);
        }
        String worst = instances.stream()
                .map(AgentReads::status)
                .max(Comparator.comparingInt(STATUSES::indexOf))
                .orElseThrow();
        int code = switch (worst) {
            case CatalogInstance.PASSING -> 200;
            case CatalogInstance.WARNING -> 429;
            default -> 503;
        };
        if (request.value("format").equals("text") || request.header("accept").startsWith("text/plain")) {
            return ConsulResponse.text(code, worst);
        }
        ConsulResponse reply = isById
                ? ConsulResponse.json(request, summary(instances.getFirst()))
                : ConsulResponse.array(request, instances.stream().map(AgentReads::summary));
        return reply.withStatus(code);
    }

    private static String status(CatalogInstance instance) {
        return instance.checks().stream().anyMatch(Check::isMaintenance) ? MAINTENANCE : instance.status();
    }

    private static JsonObject summary(CatalogInstance instance) {
        return ConsulJson.object(
                "AggregatedStatus",
                status(instance),
                "Service",
                ConsulJson.service(instance.service()),
                "Checks",
                ConsulJson.array(instance.checks().stream().map(check -> ConsulJson.check(instance, check))));
    }
}
