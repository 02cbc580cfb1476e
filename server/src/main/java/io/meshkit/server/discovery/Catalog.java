package io.meshkit.server.discovery;

import static io.meshkit.domain.peers.PeerKind.PEER;
import static io.meshkit.domain.services.ServiceKind.SERVICE;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.meshkit.api.ServiceRules;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.services.ClusterOrder;
import io.meshkit.domain.services.DnsNames;
import io.meshkit.domain.services.ResolvedService;
import io.meshkit.domain.services.ServiceInstance;
import io.meshkit.domain.services.ServiceSelector;
import io.meshkit.domain.services.ServiceSources;
import io.meshkit.domain.watch.WatchTopics;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.Peer;
import io.meshkit.v1.Service;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory index from which a node serves service discovery (xDS, DNS and Prometheus). It maps each service name
 * to its {@link ResolvedService}, the peers (service instances) that currently belong to it. A service is defined by a
 * service record, or implicitly by a peer role.
 *
 * <p>Updates are incremental: only the services that a change affects are resolved again. One thread may update it
 * while any number read.
 */
public final class Catalog {
    private final PeerDirectory peers = new PeerDirectory();

    /** The names of the service records that each peer belongs to. */
    private final SetMultimap<String, String> recordsByPeer = HashMultimap.create(16, 1);

    private final Map<String, ResolvedService> resolvedServices = new ConcurrentSkipListMap<>();
    private final Map<String, ResolvedService> byDnsName = new ConcurrentHashMap<>();
    /** The names of the services, by their name in lower case. */
    private final SetMultimap<String, String> namesByDnsName = HashMultimap.create(16, 1);

    private final Map<String, ServiceMembers> membersByRecord = new HashMap<>();
    /**
     * The names of the service records, each filed under one topic: a key, such as a role or label, that all peers of
     * that service have. A changed peer's topics then lead to the services that it may have joined.
     */
    private final SetMultimap<String, String> recordsByTopic = HashMultimap.create();

    private final SetMultimap<String, String> recordsByNamespace = HashMultimap.create();
    private final Map<String, ServiceMembers> membersByRole = new HashMap<>();
    private ClusterOrder clusters = new ClusterOrder(List.of());
    private int featureLevel;
    private volatile long revision;

    private record ServiceMembers(ServiceSelector selector, TreeMap<String, ServiceInstance> instances) {
        ServiceMembers(ServiceSelector selector) {
            this(selector, new TreeMap<>());
        }

        /** Adds, updates or removes the peer. Returns true if that changed the service. */
        boolean put(String id, @Nullable Peer peer) {
            ServiceInstance current = peer == null ? null : selector.instance(peer);
            // Store or remove the instance, and compare it with the previous one.
            return !Objects.equals(current, current == null ? instances.remove(id) : instances.put(id, current));
        }
    }

    public @Nullable ResolvedService service(String name) {
        return resolvedServices.get(name);
    }

    /** Returns the service with this lower-case DNS label, as DNS advertises it. */
    public @Nullable ResolvedService serviceInDns(String label) {
        ResolvedService service = byDnsName.get(label);
        return service == null ? null : service.advertised();
    }

    /** Returns all services, sorted by name. */
    public Collection<ResolvedService> services() {
        return resolvedServices.values();
    }

    /** Returns the oldest peer with this id, ignoring case. Only its role, state and endpoints are set. */
    public Optional<Peer> peer(String id) {
        return peers.find(id);
    }

    /** Returns true if some peer's id ends with a dot followed by this lower-case suffix. */
    public boolean hasPeerIdWithSuffix(String suffix) {
        return peers.hasIdWithSuffix(suffix);
    }

    /** Returns the revision of the last update. */
    public long revision() {
        return revision;
    }

    /** Applies the changes, and returns the names of the services that may have changed. */
    Set<String> update(StoreView view, CatalogChanges changes) {
        if (changes.rebuildAll) {
            changes.peers.addAll(peers.ids());
            changes.services.addAll(membersByRecord.keySet());
            PEER.forEach(view, peer -> changes.peers.add(peer.getId()));
            SERVICE.forEach(view, service -> changes.services.add(service.getName()));
        }
        Set<String> changed = new HashSet<>(changes.services);
        changes.services.forEach(this::removeRecord);
        changes.peers.forEach(id -> putPeer(id, PEER.get(view, PEER.ref(id)), changed));
        changes.services.forEach(name ->
                Optional.ofNullable(SERVICE.get(view, SERVICE.ref(name))).ifPresent(record -> putRecord(view, record)));
        if (changes.rebuildAll || changes.clustersChanged) {
            clusters = ServiceSources.clusters(view);
            featureLevel = StateMeta.featureLevel(view);
            changed.addAll(resolvedServices.keySet());
        }
        changes.namespaces.forEach(namespace -> changed.addAll(recordsByNamespace.get(namespace)));
        updateDnsNameIndex(changed);
        changed.forEach(name -> resolve(view, name));
        revision = StateMeta.revision(view);
        return changed;
    }

    /**
     * Updates {@link #namesByDnsName}. Services whose names differ only in case compete for one DNS name, so if one has
     * changed, the others are added to the changed set.
     */
    private void updateDnsNameIndex(Set<String> changed) {
        for (String name : changed.stream().filter(ServiceRules::fitsDns).toList()) {
            Set<String> sameDnsName = namesByDnsName.get(ServiceRules.dnsName(name));
            if (membersByRecord.containsKey(name) || membersByRole.containsKey(name)) {
                sameDnsName.add(name);
            } else {
                sameDnsName.remove(name);
            }
            changed.addAll(sameDnsName);
        }
    }

    private boolean sharesDnsName(String name) {
        return ServiceRules.fitsDns(name)
                && namesByDnsName.get(ServiceRules.dnsName(name)).size() > 1;
    }

    /** Returns true if another service, whose name differs only in case, holds this service's DNS name. */
    private boolean isNameTaken(StoreView view, String name) {
        return sharesDnsName(name)
                && !name.equals(Objects.requireNonNullElse(DnsNames.resolve(view, name), ServiceRules.dnsName(name)));
    }

    private void putPeer(String id, @Nullable Peer peer, Set<String> changed) {
        // Update the implicit services of the peer's previous role and of its current one.
        Stream.of(peers.put(id, peer), peer == null ? null : peer.getRole())
                .filter(Objects::nonNull)
                .distinct()
                .filter(role -> !role.isEmpty())
                .forEach(role -> {
                    ServiceMembers members = membersByRole.computeIfAbsent(
                            role, unused -> new ServiceMembers(ServiceSelector.ofRole(role)));
                    if (members.put(id, peer) || sharesDnsName(role)) {
                        changed.add(role);
                    }
                    if (members.instances().isEmpty()) {
                        membersByRole.remove(role);
                    }
                });
        Set<String> affectedServices = new HashSet<>(recordsByPeer.get(id));
        if (peer != null) {
            WatchTopics.of(peer).forEach(topic -> affectedServices.addAll(recordsByTopic.get(topic)));
        }
        for (String name : affectedServices) {
            if (putMember(name, Objects.requireNonNull(membersByRecord.get(name)), id, peer)) {
                changed.add(name);
            }
        }
    }

    /** Updates the peer's membership in a service record. Returns true if the service changed. */
    private boolean putMember(String name, ServiceMembers members, String id, @Nullable Peer peer) {
        // A null peer, or one that the selector does not match, is removed from the service.
        boolean changed = members.put(id, peer);
        if (members.instances().containsKey(id)) {
            recordsByPeer.put(id, name);
        } else {
            recordsByPeer.remove(id, name);
        }
        return changed;
    }

    private void putRecord(StoreView view, Service record) {
        ServiceMembers members = new ServiceMembers(new ServiceSelector(record));
        // The view may already contain peer changes whose update is still queued. That update will then change nothing.
        ServiceSources.candidates(view, members.selector())
                .orElse(peers.ids())
                .forEach(id -> putMember(record.getName(), members, id, PEER.get(view, PEER.ref(id))));
        membersByRecord.put(record.getName(), members);
        String leastUsedTopic = Collections.min(
                WatchTopics.of(members.selector()),
                Comparator.comparingInt(topic -> recordsByTopic.get(topic).size()));
        recordsByTopic.put(leastUsedTopic, record.getName());
        recordsByNamespace.put(record.getShardNamespace(), record.getName());
    }

    private void removeRecord(String name) {
        ServiceMembers members = membersByRecord.remove(name);
        if (members != null) {
            members.instances().keySet().forEach(id -> recordsByPeer.remove(id, name));
            WatchTopics.of(members.selector()).forEach(topic -> recordsByTopic.remove(topic, name));
            recordsByNamespace.remove(members.selector().service().getShardNamespace(), name);
        }
    }

    private void resolve(StoreView view, String name) {
        ServiceMembers members =
                membersByRecord.containsKey(name) ? membersByRecord.get(name) : membersByRole.get(name);
        ResolvedService current = members == null
                ? null
                : new ResolvedService(
                        members.selector().service(),
                        members.instances().values(),
                        clusters,
                        ServiceSources.holders(
                                view, members.selector().service().getShardNamespace()),
                        isNameTaken(view, name),
                        featureLevel);
        ResolvedService previous =
                current == null ? resolvedServices.remove(name) : resolvedServices.put(name, current);
        if (current != null && current.hasHostName()) {
            byDnsName.put(ServiceRules.dnsName(name), current);
        } else if (previous != null) {
            byDnsName.remove(ServiceRules.dnsName(name), previous);
        }
    }
}
