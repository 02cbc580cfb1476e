package io.meshkit.domain.services;

import io.meshkit.domain.clusters.ClusterKind;
import io.meshkit.domain.peers.PeerKind;
import io.meshkit.domain.query.ReadMemory;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.IndexScans;
import io.meshkit.domain.rows.Overlay;
import io.meshkit.domain.rows.Tables;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.Peer;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.Service;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds the services that would suffer if peers were taken out of service, or clusters were promoted or demoted. */
public final class CallForecasts {
    private static final int WARNINGS_MAX = 100;

    private CallForecasts() {}

    /**
     * Returns a sentence for each harm that the change would add.
     *
     * @param changed the peers and clusters as they would be, with the same roles and labels as now
     * @param mayRead whether the caller may know about a service
     */
    public static List<String> warnings(
            StoreView view, List<RegistryRecord> changed, Predicate<Service> mayRead, ReadMemory memory) {
        Overlay afterwards = new Overlay(view);
        for (RegistryRecord record : changed) {
            if (record.hasPeer()) {
                afterwards.put(
                        Tables.RECORDS, PeerKind.PEER.refOf(record.getPeer()).key(), Bytes.of(record.getPeer()));
            } else {
                afterwards.put(
                        Tables.RECORDS,
                        ClusterKind.CLUSTER.refOf(record.getCluster()).key(),
                        Bytes.of(record.getCluster()));
            }
        }
        List<String> warnings = new ArrayList<>();
        for (Service service : affectedServices(view, changed)) {
            if (mayRead.test(service)) {
                warnings.addAll(compare(
                        ServiceSources.resolve(view, service, memory),
                        ServiceSources.resolve(afterwards, service, memory)));
            }
        }
        return warnings.size() <= WARNINGS_MAX
                ? warnings
                : Stream.concat(
                                warnings.stream().limit(WARNINGS_MAX),
                                Stream.of("and " + (warnings.size() - WARNINGS_MAX) + " more"))
                        .toList();
    }

    /** A cluster can affect every service record, and the roles of its peers. */
    private static Collection<Service> affectedServices(StoreView view, List<RegistryRecord> changed) {
        List<Peer> peers = changed.stream()
                .filter(RegistryRecord::hasPeer)
                .map(RegistryRecord::getPeer)
                .toList();
        TreeSet<String> roles = new TreeSet<>(peers.stream().map(Peer::getRole).toList());
        changed.stream()
                .filter(RegistryRecord::hasCluster)
                .flatMap(record ->
                        IndexScans.names(
                                view,
                                PeerKind.byClusterPrefix(record.getCluster().getId()))
                                .stream())
                .forEach(id -> roles.add(Objects.requireNonNull(PeerKind.PEER.get(view, PeerKind.PEER.ref(id)))
                        .getRole()));
        TreeMap<String, Service> services = new TreeMap<>();
        ServiceKind.SERVICE.forEach(view, service -> {
            roles.remove(service.getName());
            if (peers.size() < changed.size() || peers.stream().anyMatch(new ServiceSelector(service)::selects)) {
                services.put(service.getName(), service);
            }
        });
        roles.remove("");
        roles.forEach(role -> services.put(role, ServiceSelector.ofRole(role).service()));
        return services.values();
    }

    private static List<String> compare(ServiceResolution before, ServiceResolution after) {
        String service = "service " + after.service().getName();
        if (getsCalls(before) && !getsCalls(after)) {
            return List.of(service + " would get no calls, because it has no other available instance");
        }
        List<String> known = ServiceFindings.describePassiveCalls(before);
        return ServiceFindings.describePassiveCalls(after).stream()
                .filter(message -> !known.contains(message))
                .map(message -> "for " + service + ", " + message)
                .toList();
    }

    private static boolean getsCalls(ServiceResolution resolution) {
        return !resolution.orWithSuspects().servingByDefault().isEmpty();
    }
}
