package io.omnirelay.agent.consul;

import com.google.common.collect.Sets;
import com.google.gson.JsonObject;
import io.omnirelay.agent.consul.CatalogInstance.Origin;
import io.omnirelay.agent.consul.http.ApiException;
import io.omnirelay.agent.consul.http.ConsulResponse;
import io.omnirelay.agent.consul.http.ConsulRoute;
import io.omnirelay.agent.consul.http.PassedRequests;
import io.omnirelay.agent.consul.http.Request;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The endpoints under {@code /v1/meshkit}, which tell an operator what would change if a host stopped using Consul, or
 * returned to it. They cover the instances of all hosts, and the settings and the clients of this one.
 */
final class MigrationReadiness {
    private static final Pattern NODE_NAME = Pattern.compile("(?i)(.+)\\.node(\\.[^.]+)?\\.consul\\.?");

    /** Explains what would change for an instance. One of its two entries may be missing. */
    private interface Rule {
        List<String> reasons(
                String service, @Nullable CatalogInstance ours, @Nullable CatalogInstance consuls, boolean hasRecord);
    }

    private final ConsulSettings settings;
    private final ConsulCatalog catalog;
    private final RegistryCache registry;
    private final @Nullable OldConsul oldConsul;
    private final @Nullable ConsulMirror mirror;

    MigrationReadiness(
            ConsulSettings settings,
            ConsulCatalog catalog,
            RegistryCache registry,
            @Nullable OldConsul oldConsul,
            @Nullable ConsulMirror mirror) {
        this.settings = settings;
        this.catalog = catalog;
        this.registry = registry;
        this.oldConsul = oldConsul;
        this.mirror = mirror;
    }

    List<ConsulRoute> routes() {
        return List.of(
                new ConsulRoute("GET", "/v1/meshkit/readiness", List.of("since"), (request, _) -> toLeave(request)),
                new ConsulRoute("GET", "/v1/meshkit/readiness/back", List.of(), (request, _) -> toReturn(request)),
                new ConsulRoute(
                        "GET",
                        "/v1/meshkit/only-in-consul",
                        List.of(),
                        (request, _) -> ConsulResponse.json(
                                request,
                                ConsulJson.tree(instances(this::withoutConsul).keySet()))));
    }

    private ConsulResponse toLeave(Request request) throws InterruptedException {
        Duration period = GoDuration.parse("since", request.value("since"));
        List<PassedRequests.Usage> passed = oldConsul == null
                ? List.of()
                : oldConsul.passed().since(request.has("since") ? Instant.now().minus(period) : Instant.EPOCH);
        return report(request, instances(this::withoutConsul), settingsThatDiffer(), passed);
    }

    private ConsulResponse toReturn(Request request) throws InterruptedException {
        List<String> problems = mirror != null && mirror.hasCopiedNode()
                ? List.of()
                : List.of("Consul does not have this host's state. Start the agent with --consul-old-agent, and see its"
                        + " log.");
        return report(request, instances(MigrationReadiness::withConsulAlone), problems, List.of());
    }

    private static ConsulResponse report(
            Request request,
            Map<String, Set<String>> instances,
            List<String> settings,
            List<PassedRequests.Usage> passed) {
        return ConsulResponse.json(
                request,
                ConsulJson.object(
                        "Ready",
                        instances.isEmpty() && settings.isEmpty() && passed.isEmpty(),
                        "Instances",
                        instances,
                        "Settings",
                        settings,
                        "PassedOn",
                        ConsulJson.array(passed.stream().map(MigrationReadiness::toJson))));
    }

    private static JsonObject toJson(PassedRequests.Usage usage) {
        return ConsulJson.object(
                "Request", usage.kind(),
                "Reason", usage.reason(),
                "Count", usage.count(),
                "Last", usage.last().truncatedTo(ChronoUnit.SECONDS).toString());
    }

    /** Returns the reasons by NODE/ID. Consul's own servers are left out. */
    private Map<String, Set<String>> instances(Rule rule) throws InterruptedException {
        registry.requireAccepted();
        Map<String, Set<String>> reasons = new TreeMap<>();
        for (String name : Sets.difference(catalog.services().value().keySet(), Set.of("consul"))) {
            ServiceView.Sources sources = catalog.sources(name);
            for (String key :
                    Sets.union(sources.registry().keySet(), sources.consul().keySet())) {
                rule.reasons(name, sources.registry().get(key), sources.consul().get(key), sources.hasRecord())
                        .forEach(reason -> reasons.computeIfAbsent(key, _ -> new LinkedHashSet<>())
                                .add(reason));
            }
        }
        if (!catalog.staleness().isZero()) {
            throw new ApiException(
                    500, "The registry or the old Consul agent is unreachable. See the agent's log for the cause.");
        }
        return reasons;
    }

    private List<String> withoutConsul(
            String service, @Nullable CatalogInstance ours, @Nullable CatalogInstance consuls, boolean hasRecord) {
        if (ours == null || ours.hasCheck(Listing.STATUS + ours.service().id())) {
            return consuls == null ? List.of() : List.of(whyOnlyInConsul(service, consuls));
        }
        Matcher host = NODE_NAME.matcher(ours.address());
        if (host.matches() && registry.peersOfHost(host.group(1)).noneMatch(Listing::isListed)) {
            return List.of("Only Consul can resolve its address " + ours.address()
                    + ", because that host has no instances in the registry. Register it with an IP address.");
        }
        if (!ours.gaps().isEmpty() || ours.origin() != Origin.ATTACHED_AGENT || oldConsul == null || hasRecord) {
            return ours.gaps();
        }
        return consuls == null
                ? List.of("Consul's catalog does not list it."
                        + " Check that the MeshKit and Consul agents on its host use the same node name,"
                        + " and that their tokens are valid.")
                : differences(
                        ours.withChecks(ours.checks().stream()
                                .filter(check -> !check.id().startsWith(Listing.ROUTING))),
                        consuls);
    }

    private String whyOnlyInConsul(String service, CatalogInstance instance) {
        if (!instance.service().name().equals(service)) {
            return "Consul also lists it as " + service + ". Use one spelling of the name for all instances.";
        }
        if (!registry.mayDiscover(service)) {
            return "This agent's credential may not discover " + service
                    + ". Grant that with omnirelay mesh access grant NAME --as service --role ROLE --calls SERVICES"
                    + " --context-out DIR.";
        }
        if (!instance.hasCheck(Listing.NODE_CHECK.id())) {
            return "It was written directly to Consul's catalog. Register it with an agent, and remove that entry.";
        }
        if (instance.checks().stream()
                .anyMatch(check -> check.id().equals(Listing.NODE_CHECK.id())
                        && check.status().equals(CatalogInstance.CRITICAL))) {
            return "Its host has failed. Repair the host, or remove it with consul force-leave.";
        }
        return "It is registered only in Consul. Register it with its host's MeshKit agent."
                + " If that fails, see the agent's log.";
    }

    private static List<String> withConsulAlone(
            String service, @Nullable CatalogInstance ours, @Nullable CatalogInstance consuls, boolean hasRecord) {
        if (ours == null
                || (consuls != null
                        && ours.hasCheck(Listing.STATUS + ours.service().id()))) {
            return List.of();
        }
        if (ours.origin() == Origin.PEER) {
            return List.of("It was not registered through the Consul API, so Consul does not list it.");
        }
        return consuls == null || ours.origin() != Origin.ATTACHED_AGENT
                ? List.of(
                        "Consul has no current copy of it. Start its host's agent with --consul-old-agent, and see its"
                                + " log.")
                : differences(ours, consuls);
    }

    private static List<String> differences(CatalogInstance ours, CatalogInstance consuls) {
        List<String> reasons = new ArrayList<>();
        BiConsumer<String, Function<CatalogInstance, Object>> compare = (field, value) -> {
            if (!value.apply(ours).equals(value.apply(consuls))) {
                reasons.add("Consul has the " + field + " " + value.apply(consuls) + ", but the registry has "
                        + value.apply(ours) + ".");
            }
        };
        compare.accept("status", CatalogInstance::status);
        if (!reasons.isEmpty()) {
            ours.firstCritical()
                    .or(consuls::firstCritical)
                    .ifPresent(check -> reasons.add("The check " + check.id() + " is critical: " + check.output()));
        }
        compare.accept("address", CatalogInstance::address);
        compare.accept("port", each -> each.service().port());
        compare.accept("tags", each -> each.service().tags());
        compare.accept("metadata", each -> each.service().meta());
        compare.accept(
                "weights",
                each -> List.of(
                        each.service().weights().passing(),
                        each.service().weights().warning()));
        compare.accept("node metadata", each -> withoutGenerated(each.node().meta()));
        return reasons;
    }

    private static Map<String, String> withoutGenerated(Map<String, String> nodeMeta) {
        Map<String, String> given = new TreeMap<>(nodeMeta);
        given.keySet().removeIf(key -> key.startsWith("consul-"));
        return given;
    }

    /** Compares this agent's options with the configuration of the old Consul agent. */
    List<String> settingsThatDiffer() {
        if (oldConsul == null) {
            return List.of();
        }
        try {
            return settingsThatDiffer(new Fields(oldConsul.fetch("/v1/agent/self")));
        } catch (IOException | ApiException | IllegalStateException e) {
            return List.of("Cannot read the settings of the old Consul agent: " + e.getMessage());
        }
    }

    private List<String> settingsThatDiffer(Fields self) {
        Fields config = new Fields(self.object("Config"));
        Fields details = new Fields(self.object("DebugConfig"));
        List<String> problems = new ArrayList<>();
        compare(problems, "--consul-node", settings.nodeName(), config.text("NodeName"));
        compare(problems, "--consul-datacenter", settings.datacenter(), config.text("Datacenter"));
        compare(problems, "--consul-advertise", settings.nodeAddress(), new Fields(self.object("Member")).text("Addr"));
        compare(
                problems,
                "--consul-node-meta",
                withoutGenerated(settings.nodeMeta()),
                withoutGenerated(self.textMap("Meta")));
        if (details.isSet("Watches")) {
            problems.add("Consul has watches, which bypass this agent. Run each with 'consul watch' against this agent,"
                    + " which supports only watches of services, nodes and checks, and remove them from"
                    + " Consul's settings.");
        }
        if (details.isSet("HTTPSAddrs")
                || details.texts("HTTPAddrs").stream().anyMatch(address -> address.startsWith("unix:"))) {
            problems.add("Consul listens on " + (details.isSet("HTTPSAddrs") ? "HTTPS" : "a Unix socket")
                    + ". Clients that connect there bypass this agent."
                    + " Point them at this agent, which serves only plain HTTP over TCP, and remove that"
                    + " listener from Consul.");
        }
        ConsulSettings.Dns dns = settings.dns();
        if (!details.isSet("DNSAddrs")) {
            return problems;
        }
        if (dns == null) {
            problems.add("Consul serves DNS, but this agent does not. Pass --consul-dns, or start Consul with"
                    + " -dns-port -1.");
            return problems;
        }
        compare(
                problems,
                "--consul-dns-domain",
                dns.domain(),
                details.text("DNSDomain").replaceFirst("\\.$", ""));
        compare(problems, "--consul-dns-only-passing", dns.onlyPassing(), details.flag("DNSOnlyPassing"));
        if (details.isSet("DNSRecursors") || details.isSet("DNSAltDomain")) {
            problems.add("Consul has " + (details.isSet("DNSRecursors") ? "recursors" : "an alt_domain")
                    + ", but this agent resolves only names under "
                    + dns.domain() + ". Let the host's resolver handle the others, and remove that setting.");
        }
        return problems;
    }

    private static void compare(List<String> problems, String option, Object ours, Object consuls) {
        if (!ours.equals(consuls)) {
            problems.add(option + " is " + ours + ", but Consul has " + consuls
                    + ". Restart the agent with Consul's value.");
        }
    }
}
