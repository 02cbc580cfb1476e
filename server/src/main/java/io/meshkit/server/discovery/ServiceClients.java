package io.meshkit.server.discovery;

import com.google.common.collect.Multiset;
import io.meshkit.api.ServiceRules;
import io.meshkit.server.api.watch.PeerWatches.Selection;
import io.meshkit.v1.Service;
import io.meshkit.v1.WatchPeersRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Who follows each service on this node at one moment, through xDS or with a watch of its peers. */
final class ServiceClients {
    /** The values are the numbers of clients by principal. */
    private final Map<String, Map<String, Integer>> byService = new HashMap<>();

    private final Map<String, Map<String, Integer>> byRole = new HashMap<>();
    private final Map<String, Map<String, Integer>> byLabelSelector = new HashMap<>();

    ServiceClients(List<ServiceClient> xdsClients, Multiset<Selection> watches) {
        xdsClients.forEach(
                client -> client.services().forEach(service -> add(byService, service, client.principal(), 1)));
        watches.forEachEntry((watch, count) -> {
            if (watch.role().isEmpty()) {
                add(byLabelSelector, watch.labelSelector(), watch.principal(), count);
            } else {
                add(byRole, watch.role(), watch.principal(), count);
            }
        });
    }

    private static void add(Map<String, Map<String, Integer>> index, String key, String principal, int count) {
        index.computeIfAbsent(key, _ -> new HashMap<>()).merge(principal, count, Integer::sum);
    }

    /** Returns the number of the service's clients by principal. */
    SortedMap<String, Integer> of(Service service) {
        WatchPeersRequest watch = ServiceRules.peerWatch(service);
        Map<String, Integer> watches = watch.getRole().isEmpty()
                ? byLabelSelector.getOrDefault(watch.getLabelSelector(), Map.of())
                : byRole.getOrDefault(watch.getRole(), Map.of());
        SortedMap<String, Integer> clients = new TreeMap<>(watches);
        byService
                .getOrDefault(service.getName(), Map.of())
                .forEach((principal, count) -> clients.merge(principal, count, Integer::sum));
        return clients;
    }
}
