package io.omnirelay.agent.consul;

import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import io.omnirelay.agent.consul.CatalogInstance.Check;
import io.omnirelay.agent.consul.CatalogInstance.Node;
import io.omnirelay.agent.consul.http.ApiException;
import io.omnirelay.agent.consul.http.ConsulResponse;
import io.omnirelay.agent.consul.http.ConsulRoute;
import io.omnirelay.agent.consul.http.Request;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The endpoints under {@code /v1/catalog}, {@code /v1/health} and {@code /v1/status}, with which clients discover. */
final class CatalogRoutes {
    /** The instances of one service. Its blocking queries are not woken by the changes of other services. */
    private record OneService(ConsulCatalog catalog, String service)
            implements BlockingQueries.Source<List<CatalogInstance>> {
        @Override
        public Indexed<List<CatalogInstance>> read() throws InterruptedException {
            return catalog.instances(service);
        }
    }

    private final ConsulCatalog catalog;
    private final HostResolver hosts;
    private final BlockingQueries queries;
    private final ConsulSettings settings;
    private final String datacenter;

    CatalogRoutes(ConsulCatalog catalog, HostResolver hosts, BlockingQueries queries, ConsulSettings settings) {
        this.hosts = hosts;
        this.catalog = catalog;
        this.queries = queries;
        this.settings = settings;
        this.datacenter = settings.datacenter();
    }

    List<ConsulRoute> routes() {
        return List.of(
                read("/v1/catalog/services", this::services),
                read("/v1/catalog/service/", this::catalogService),
                read("/v1/catalog/nodes", this::nodes),
                read("/v1/catalog/node/", this::node),
                read("/v1/catalog/node-services/", this::node),
                read("/v1/health/node/", this::nodeChecks),
                read("/v1/catalog/datacenters", (request, _) -> json(request, List.of(datacenter))),
                read("/v1/health/service/", this::healthService),
                read("/v1/health/checks/", this::serviceChecks),
                read("/v1/health/state/", this::checksInState),
                read("/v1/status/leader", (request, _) -> json(request, leader())),
                read("/v1/status/peers", (request, _) -> json(request, List.of(self()))));
    }

    private static ConsulRoute read(String path, ConsulRoute.Handler handler) {
        return new ConsulRoute("GET", path, List.of(), handler);
    }

    private static ConsulResponse json(Request request, Object value) {
        return ConsulResponse.json(request, ConsulJson.tree(value));
    }

    /** Clients only look whether there is a leader, and cannot use the registry's nodes, so the agent names itself. */
    private String leader() throws InterruptedException {
        return catalog.isConnected() ? self() : "";
    }

    private String self() {
        String host = settings.node().address();
        return (host.contains(":") ? "[" + host + "]" : host) + ":"
                + settings.listen().getPort();
    }

    private ConsulResponse services(Request request, String unusedName) throws InterruptedException {
        Predicate<JsonObject> filter = FilterSchema.CATALOG_ENTRY.filter(request);
        if (!request.has("node-meta") && request.value("filter").isEmpty()) {
            return queries.answer(request, catalog::services, answer -> json(request, answer.value()));
        }
        return queries.answer(request, catalog::instances, answer -> {
            Map<String, Set<String>> tags = new TreeMap<>();
            select(request, answer)
                    .filter(instance -> filter.test(ConsulJson.catalogEntry(instance, datacenter, answer.index())))
                    .map(CatalogInstance::service)
                    .forEach(service -> tags.computeIfAbsent(service.name(), _ -> new TreeSet<>())
                            .addAll(service.tags()));
            return json(request, tags);
        });
    }

    private ConsulResponse nodes(Request request, String unusedName) throws InterruptedException {
        Predicate<JsonObject> filter = FilterSchema.NODE.filter(request);
        return queries.answer(
                request,
                hosts::all,
                answer -> ConsulResponse.array(
                        request,
                        answer.value().stream()
                                .filter(node -> hasMeta(request, node))
                                .sorted(order(request))
                                .map(node -> ConsulJson.indexed(ConsulJson.node(node, datacenter), answer.index()))
                                .filter(filter)));
    }

    /** Answers {@code catalog/node}, which has the services by id, and {@code node-services}, which has a list. */
    private ConsulResponse node(Request request, String name) throws InterruptedException {
        Predicate<JsonObject> filter = FilterSchema.SERVICE.filter(request);
        boolean isList = request.path().startsWith("/v1/catalog/node-services/");
        Optional<Node> known = hosts.find(name);
        return queries.answer(request, () -> instancesOn(name), answer -> {
            Optional<Node> node = known.or(
                    () -> answer.value().stream().map(CatalogInstance::node).findFirst());
            if (node.isEmpty()) {
                return ConsulResponse.json(
                        request,
                        isList
                                ? ConsulJson.object("Node", JsonNull.INSTANCE, "Services", JsonNull.INSTANCE)
                                : JsonNull.INSTANCE);
            }
            JsonObject byId = new JsonObject();
            answer.value().stream()
                    .map(instance -> ConsulJson.indexed(ConsulJson.service(instance.service()), answer.index()))
                    .filter(filter)
                    .forEach(service -> byId.add(service.get("ID").getAsString(), service));
            return ConsulResponse.json(
                    request,
                    ConsulJson.object(
                            "Node",
                            ConsulJson.indexed(ConsulJson.node(node.get(), datacenter), answer.index()),
                            "Services",
                            isList ? ConsulJson.array(byId.asMap().values().stream()) : byId));
        });
    }

    private ConsulResponse nodeChecks(Request request, String name) throws InterruptedException {
        if (settings.oldConsul() != null && instancesOn(name).value().isEmpty()) {
            throw ApiException.unsupported(
                    "Listing the checks of a node that has no service instances is not supported.");
        }
        return checks(request, () -> instancesOn(name), _ -> true);
    }

    private Indexed<List<CatalogInstance>> instancesOn(String node) throws InterruptedException {
        Indexed<List<CatalogInstance>> all = catalog.instances();
        return new Indexed<>(
                all.value().stream()
                        .filter(each -> each.node().name().equalsIgnoreCase(node))
                        .toList(),
                all.index());
    }

    private ConsulResponse catalogService(Request request, String name) throws InterruptedException {
        return list(
                request,
                FilterSchema.CATALOG_ENTRY,
                new OneService(catalog, name),
                (instances, index) -> withTags(request, instances)
                        .map(instance -> ConsulJson.catalogEntry(instance, datacenter, index)));
    }

    private ConsulResponse healthService(Request request, String name) throws InterruptedException {
        boolean onlyPassing = request.flag("passing");
        return list(
                request,
                FilterSchema.HEALTH_ENTRY,
                new OneService(catalog, name),
                (instances, index) -> withTags(request, instances)
                        .filter(instance -> !onlyPassing || instance.isPassing())
                        .map(instance -> ConsulJson.healthEntry(instance, datacenter, index)));
    }

    private ConsulResponse serviceChecks(Request request, String name) throws InterruptedException {
        return checks(request, new OneService(catalog, name), check -> !check.ofNode());
    }

    private ConsulResponse checksInState(Request request, String state) throws InterruptedException {
        return checks(request, catalog::instances, check -> state.equals("any") || state.equals(check.status()));
    }

    private ConsulResponse checks(
            Request request, BlockingQueries.Source<List<CatalogInstance>> source, Predicate<Check> filter)
            throws InterruptedException {
        return list(request, FilterSchema.CHECK, source, (instances, index) -> {
            // The instances of a node share its checks, which are listed once.
            Set<List<String>> nodeChecks = new HashSet<>();
            return instances.flatMap(instance -> instance.checks().stream()
                    .filter(filter)
                    .filter(check -> !check.ofNode()
                            || nodeChecks.add(List.of(instance.node().name(), check.id())))
                    .map(check -> ConsulJson.indexed(ConsulJson.check(instance, check), index)));
        });
    }

    /** Answers with an array that is made from the instances that the request selects, and from their index. */
    private ConsulResponse list(
            Request request,
            FilterSchema schema,
            BlockingQueries.Source<List<CatalogInstance>> source,
            BiFunction<Stream<CatalogInstance>, Long, Stream<JsonObject>> render)
            throws InterruptedException {
        Comparator<CatalogInstance> order = Comparator.comparing(CatalogInstance::node, order(request));
        Predicate<JsonObject> filter = schema.filter(request);
        return queries.answer(
                request,
                source,
                answer -> ConsulResponse.array(
                        request,
                        render.apply(select(request, answer).sorted(order), answer.index())
                                .filter(filter)));
    }

    /** The agent measures no round-trip times, and knows only that a host is the nearest to itself. */
    private Comparator<Node> order(Request request) {
        String near = request.value("near").equals("_agent") ? settings.nodeName() : request.value("near");
        return Comparator.comparing(node -> !node.name().equals(near));
    }

    private static Stream<CatalogInstance> select(Request request, Indexed<List<CatalogInstance>> answer) {
        return answer.value().stream().filter(instance -> hasMeta(request, instance.node()));
    }

    private static Stream<CatalogInstance> withTags(Request request, Stream<CatalogInstance> instances) {
        return instances.filter(instance -> request.values("tag").stream().allMatch(instance::hasTag));
    }

    private static boolean hasMeta(Request request, Node node) {
        return request.values("node-meta").stream()
                .map(pair -> pair.split(":", 2))
                .allMatch(parts ->
                        (parts.length == 2 ? parts[1] : "").equals(node.meta().get(parts[0])));
    }
}
