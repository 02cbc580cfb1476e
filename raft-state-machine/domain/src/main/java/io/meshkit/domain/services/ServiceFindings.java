package io.meshkit.domain.services;

import static io.meshkit.v1.ServiceFindingKind.SERVICE_FINDING_KIND_BAD_ADDRESS;
import static io.meshkit.v1.ServiceFindingKind.SERVICE_FINDING_KIND_NO_ENDPOINTS;
import static io.meshkit.v1.ServiceFindingKind.SERVICE_FINDING_KIND_NO_PEERS;
import static io.meshkit.v1.ServiceFindingKind.SERVICE_FINDING_KIND_OVERLAP;
import static io.meshkit.v1.ServiceFindingKind.SERVICE_FINDING_KIND_SUBSET_GAP;
import static io.meshkit.v1.ServiceFindingKind.SERVICE_FINDING_KIND_UNROUTED_SHARDS;

import io.meshkit.api.DownReasons;
import io.meshkit.api.ServiceRules;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.v1.PeerDown;
import io.meshkit.v1.Service;
import io.meshkit.v1.ServiceFinding;
import io.meshkit.v1.ServiceFindingKind;
import io.meshkit.v1.ServiceSubset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Diagnoses likely mistakes in the configuration of a service, which selects peers (registered instances) for discovery
 * through DNS and xDS. Examples are a selector that matches no peer, peers without a usable address, or an empty subset
 * (a named group of the peers with a share of the traffic). The findings are warnings for operators; they do not affect
 * routing.
 */
public final class ServiceFindings {
    private static final int NAMES_SHOWN = 3;

    private final ServiceResolution resolution;
    private final Service service;
    private final List<ServiceFinding> collectedFindings = new ArrayList<>();

    private ServiceFindings(ServiceResolution resolution) {
        this.resolution = resolution;
        this.service = resolution.service();
    }

    /** Returns the findings that need no comparison with other services. */
    public static List<ServiceFinding> diagnose(ServiceResolution resolution) {
        ServiceFindings findings = new ServiceFindings(resolution);
        // Host names ignore case, and another service whose name differs only in case already has this host name.
        if (resolution.isNameTaken()) {
            findings.add(
                    ServiceFindingKind.SERVICE_FINDING_KIND_NAME_TAKEN,
                    "DNS and Envoy's host routes ignore case, and resolve this name to another service;"
                            + " to give this one a distinct name, run: omnirelay mesh services put NAME --role "
                            + resolution.service().getName());
        }
        if (resolution.instances().isEmpty()) {
            findings.reportNoPeers();
        } else if (resolution.stoppedCount() < resolution.instances().size() && !resolution.isBackground()) {
            findings.checkEndpoints();
            findings.checkSubsets();
            findings.checkShards();
            describePassiveCalls(resolution)
                    .forEach(message -> findings.add(ServiceFindingKind.SERVICE_FINDING_KIND_PASSIVE_CLUSTER, message));
        }
        return findings.collectedFindings;
    }

    /**
     * Returns a finding for each explicitly defined service that shares an address with another. Every peer role also
     * implies a service; those are ignored, because explicit services are meant to select from their peers.
     */
    public static SortedMap<String, ServiceFinding> overlaps(Collection<ServiceResolution> services) {
        TreeMap<String, String> firstByAddress = new TreeMap<>();
        TreeMap<String, TreeSet<String>> overlapsByService = new TreeMap<>();
        for (ServiceResolution resolution :
                services.stream().filter(ServiceResolution::hasRecord).toList()) {
            String name = resolution.service().getName();
            for (ServiceInstance instance : resolution.serving()) {
                String first = firstByAddress.putIfAbsent(instance.target().toString(), name);
                if (first != null) {
                    overlapsByService
                            .computeIfAbsent(name, unused -> new TreeSet<>())
                            .add(first);
                    overlapsByService
                            .computeIfAbsent(first, unused -> new TreeSet<>())
                            .add(name);
                }
            }
        }
        TreeMap<String, ServiceFinding> findings = new TreeMap<>();
        overlapsByService.forEach((name, overlappingNames) -> findings.put(
                name,
                createFinding(
                        SERVICE_FINDING_KIND_OVERLAP,
                        "shares endpoints with " + abbreviate(overlappingNames) + "; compare their selectors")));
        return findings;
    }

    /** A service that has only ever run in passive clusters is meant to, because new clusters are passive. */
    static List<String> describePassiveCalls(ServiceResolution resolution) {
        ClusterOrder clusters = resolution.clusters();
        List<String> ids = resolution.instances().stream()
                .filter(instance -> !instance.stopped())
                .map(ServiceInstance::clusterId)
                .distinct()
                .toList();
        if (ids.stream().noneMatch(clusters::isPassive)
                || ids.stream()
                        .allMatch(id ->
                                clusters.isPassive(id) && !clusters.cluster(id).hasBeenActive())) {
            return List.of();
        }
        ServiceShares shares = new ServiceShares(resolution, Location.UNKNOWN);
        return shares.bySubset(shares).stream()
                .filter(traffic -> traffic.getShare() > 0 && traffic.getPassiveClusterIdsCount() > 0)
                .map(traffic ->
                        Math.max(1, Math.round(100 * traffic.getShare())) + " % of the calls go to the passive cluster "
                                + abbreviate(traffic.getPassiveClusterIdsList()) + ", because "
                                + (traffic.getName().isEmpty() ? "the service" : "the subset " + traffic.getName())
                                + " has no healthy instance in an active one")
                .toList();
    }

    public static ServiceFinding createFinding(ServiceFindingKind kind, String message) {
        return ServiceFinding.newBuilder().setKind(kind).setMessage(message).build();
    }

    /** Formats the first few names, and how many more there are. */
    public static String abbreviate(Collection<String> names) {
        String first = names.stream().limit(NAMES_SHOWN).collect(Collectors.joining(", "));
        return names.size() <= NAMES_SHOWN ? first : first + " and " + (names.size() - NAMES_SHOWN) + " more";
    }

    private void reportNoPeers() {
        StringJoiner conditions = new StringJoiner(" and ");
        String role = String.join(" or ", ServiceRules.roles(service));
        if (!role.isEmpty()) {
            conditions.add("the role " + role);
        }
        if (!service.getLabelSelector().isBlank()) {
            conditions.add("the labels " + service.getLabelSelector());
        }
        if (service.getClustersCount() > 0) {
            conditions.add("one of the clusters " + abbreviate(service.getClustersList()));
        }
        add(SERVICE_FINDING_KIND_NO_PEERS, "no peer has " + conditions);
    }

    private void checkEndpoints() {
        TreeMap<ServiceResolution.Exclusion, List<String>> peerIdsByExclusion =
                new TreeMap<>(Comparator.comparing(ServiceResolution.Exclusion::reason));
        for (ServiceInstance instance : resolution.instances()) {
            // Why the peer receives no calls, or null. An exclusion has a finding only if it indicates a
            // misconfiguration.
            ServiceResolution.Exclusion exclusion = resolution.exclusionOf(instance);
            if (exclusion != null && !instance.stopped()) {
                // Groups the peers that are down by reason alone, without their individual messages.
                PeerDown down = instance.down();
                if (down != null) {
                    exclusion = new ServiceResolution.Exclusion(
                            DownReasons.describe(down.toBuilder().clearMessage().build()), null);
                }
                peerIdsByExclusion
                        .computeIfAbsent(exclusion, unused -> new ArrayList<>())
                        .add(instance.peerId());
            }
        }
        if (resolution.servingByDefault().isEmpty()) {
            StringJoiner reasons = new StringJoiner(", ", " (", ")").setEmptyValue("");
            peerIdsByExclusion.forEach((exclusion, ids) -> reasons.add(exclusion.reason() + ": " + ids.size()));
            add(
                    SERVICE_FINDING_KIND_NO_ENDPOINTS,
                    resolution.orWithSuspects().servingByDefault().isEmpty()
                            ? "no peer can receive calls" + reasons
                            : "no peer is available" + reasons + ", so the suspect ones still get its calls");
        }
        peerIdsByExclusion.forEach((exclusion, ids) -> {
            if (exclusion.finding() != null) {
                addFor(ids, exclusion.finding(), "excluded, " + exclusion.reason());
            }
        });
        addFor(
                servingPeerIds(instance -> !instance.hasIp()),
                SERVICE_FINDING_KIND_BAD_ADDRESS,
                "peers that appear only in SRV records, as xDS and A records need an IP address");
    }

    private void checkSubsets() {
        addFor(
                servingPeerIds(instance -> instance.subsets().size() > 1),
                SERVICE_FINDING_KIND_OVERLAP,
                "peers that match several subsets, of which the first is used");
        addFor(
                service.getSubsetsList().stream()
                        .filter(subset -> subset.getWeight() > 0)
                        .map(ServiceSubset::getName)
                        .filter(name -> resolution.serving(name).isEmpty())
                        .toList(),
                SERVICE_FINDING_KIND_SUBSET_GAP,
                "subsets without endpoints, whose share goes to the others");
    }

    /** For a service that routes calls by shard, reports the shards whose calls cannot be routed. */
    private void checkShards() {
        if (service.getShardNamespace().isEmpty()) {
            return;
        }
        TreeSet<String> shards = new TreeSet<>(resolution.holders().keySet());
        String namespace = "namespace " + service.getShardNamespace();
        if (shards.isEmpty()) {
            add(SERVICE_FINDING_KIND_UNROUTED_SHARDS, namespace + " has no shards");
        } else if (shards.size() > DomainLimits.ROUTED_SHARDS_MAX) {
            add(
                    SERVICE_FINDING_KIND_UNROUTED_SHARDS,
                    namespace + " has more than " + DomainLimits.ROUTED_SHARDS_MAX
                            + " shards, so none is routed; use the SDK's ShardRouter");
        } else {
            shards.removeAll(resolution.shardRoutes().keySet());
            addFor(shards, SERVICE_FINDING_KIND_UNROUTED_SHARDS, "shards that no endpoint of the service holds");
        }
    }

    private List<String> servingPeerIds(Predicate<ServiceInstance> condition) {
        return resolution.serving().stream()
                .filter(condition)
                .map(ServiceInstance::peerId)
                .toList();
    }

    private void addFor(Collection<String> names, ServiceFindingKind kind, String description) {
        if (!names.isEmpty()) {
            add(kind, description + ": " + abbreviate(names));
        }
    }

    private void add(ServiceFindingKind kind, String message) {
        collectedFindings.add(createFinding(kind, message));
    }
}
