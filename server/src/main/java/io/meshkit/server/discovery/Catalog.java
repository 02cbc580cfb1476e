package io.meshkit.server.discovery;

import static io.meshkit.domain.peers.PeerKind.PEER;
import static io.meshkit.domain.services.ServiceKind.SERVICE;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.protobuf.ByteString;
import io.meshkit.api.ServiceRules;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.rows.IndexScans;
import io.meshkit.domain.services.ClusterSummaries;
import io.meshkit.domain.services.DnsNames;
import io.meshkit.domain.services.ServiceResolution;
import io.meshkit.domain.services.ServiceSources;
import io.meshkit.domain.watch.WatchTopics;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.Peer;
import io.meshkit.v1.Service;
import java.util.ArrayList;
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
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory index from which a node serves service discovery (xDS, DNS and Prometheus). It maps each service name
 * to its {@link ServiceResolution}, the peers (service instances) that currently belong to it. A service is defined by a
 * service record, or implicitly by a peer role.
 *
 * <p>It keeps only the fields that discovery uses, within a quarter of the heap. When that is full, the
 * {@link CatalogLimit} chooses records to leave out until there is room again.
 *
 * <p>Updates are incremental: only the services that a change affects are resolved again. One thread may update it
 * while any number read.
 */
public final class Catalog {
    private final PeerDirectory peers = new PeerDirectory();

    /** The names of the service records that each peer belongs to. */
    private final SetMultimap<String, String> recordsByPeer = HashMultimap.create(16, 1);

    private final Map<String, ServiceResolution> resolvedServices = new ConcurrentSkipListMap<>();
    private final Map<String, ServiceResolution> byDnsName = new ConcurrentHashMap<>();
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
    private final CatalogLimit limit;
    private ClusterSummaries clusters = new ClusterSummaries();
    private volatile long revision;

    public Catalog() {
        this(Runtime.getRuntime().maxMemory() / 4);
    }

    Catalog(long bytesMax) {
        this.limit = new CatalogLimit(bytesMax);
    }

    CatalogLimit limit() {
        return limit;
    }

    public @Nullable ServiceResolution service(String name) {
        return resolvedServices.get(name);
    }

    /** Returns the service with this lower-case DNS label, as DNS advertises it. */
    public @Nullable ServiceResolution serviceInDns(String label) {
        ServiceResolution service = byDnsName.get(label);
        return service == null ? null : service.orWithSuspects();
    }

    /** Returns all services, sorted by name. */
    public Collection<ServiceResolution> services() {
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
            clusters = new ClusterSummaries();
            CatalogChanges leftOut = limit.leftOut();
            changes.peers.addAll(leftOut.peers);
            changes.services.addAll(leftOut.services);
            changes.peers.addAll(peers.ids());
            changes.services.addAll(membersByRecord.keySet());
            PEER.forEach(view, peer -> changes.peers.add(peer.getId()));
            SERVICE.forEach(view, service -> changes.services.add(service.getName()));
        }
        Set<String> changed = new HashSet<>();
        load(view, changes, changed);
        int leftOutCount;
        do {
            leftOutCount = limit.leftOutCount();
            load(view, limit.fittingAgain(), changed);
        } while (limit.leftOutCount() < leftOutCount);
        limit.logEvictions();
        changes.clusters.forEach(clusters::forget);
        if (changes.rebuildAll) {

            changed.addAll(resolvedServices.keySet());
        } else if (!changes.clusters.isEmpty()) {
            services().stream()
                    .filter(service -> service.clusters().dependsOn(changes.clusters))
                    .forEach(service -> changed.add(service.service().getName()));
        }
        updateDnsNameIndex(changed);
        changed.forEach(name -> resolve(view, name));
        revision = StateMeta.revision(view);
        return changed;
    }

    /** Reads the changed peers, service records and shards. */
    private void load(StoreView view, CatalogChanges changes, Set<String> changed) {
        changed.addAll(changes.services);
        changes.services.forEach(this::removeRecord);
        changes.services.forEach(limit::removeService);
        for (String id : changes.peers) {
            limit.removePeer(id);
            putPeer(id, PEER.get(view, PEER.ref(id)), changed);
        }
        // Services that use the same index share one pass over its peers. An empty prefix stands for all peers.
        SetMultimap<ByteString, String> recordsByIndex = HashMultimap.create();
        for (String name : changes.services) {
            Service record = SERVICE.get(view, SERVICE.ref(name));
            if (record != null) {
                ServiceMembers members = ServiceMembers.ofRecord(record);
                recordsByIndex.put(
                        members.selector
                                .indexPrefix(view)
                                .map(ByteString::copyFrom)
                                .orElse(ByteString.EMPTY),
                        name);
                changes.namespaces.add(record.getShardNamespace());
                putRecord(members);
                charge(members, changed);
            }
        }
        recordsByIndex.asMap().forEach((prefix, names) -> loadMembers(view, prefix, new ArrayList<>(names), changed));
        changes.namespaces.forEach(namespace -> loadHolders(view, namespace, changed));
    }

    /** The view may already contain peer changes whose update is still queued. That update will then change nothing. */
    private void loadMembers(StoreView view, ByteString indexPrefix, List<String> names, Set<String> changed) {
        for (String id : indexPrefix.isEmpty() ? peers.ids() : IndexScans.names(view, indexPrefix.toByteArray())) {
            names.retainAll(membersByRecord.keySet());
            if (!names.isEmpty() && !limit.isPeerLeftOut(id)) {
                Peer peer = PEER.get(view, PEER.ref(id));
                names.forEach(name -> putMember(name, id, peer, changed));
            }
        }
    }

    private void loadHolders(StoreView view, String namespace, Set<String> changed) {
        if (namespace.isEmpty() || !recordsByNamespace.containsKey(namespace)) {
            return;
        }
        SortedMap<String, String> holders = ServiceSources.holders(view, namespace);
        for (String name : List.copyOf(recordsByNamespace.get(namespace))) {
            ServiceMembers members = membersByRecord.get(name);
            if (members != null && !members.holders().equals(holders)) {
                Set<String> changedPeers = members.setHolders(holders);
                charge(members, changed);
                for (String id : changedPeers) {
                    if (!id.isEmpty()) {
                        putMember(name, id, PEER.get(view, PEER.ref(id)), changed);
                    }
                }
            }
        }
    }

    /** Notes that the service record has changed, and makes room for its new size. */
    private void charge(ServiceMembers members, Set<String> changed) {
        changed.add(members.service().getName());
        drop(limit.putService(members.service(), members.bytes()), changed);
    }

    private void drop(CatalogChanges records, Set<String> changed) {
        // Services go first, because removing a peer charges its services again.
        records.services.forEach(this::removeRecord);
        changed.addAll(records.services);
        records.peers.forEach(id -> putPeer(id, null, changed));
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
                    ServiceMembers members = membersByRole.computeIfAbsent(role, ServiceMembers::ofRole);
                    if (members.put(id, peer) || sharesDnsName(role)) {
                        changed.add(role);
                    }
                    if (members.instances.isEmpty()) {
                        membersByRole.remove(role);
                        // Roles that were left out at once must not pile up during a rebuild.
                        if (!resolvedServices.containsKey(role)
                                && !membersByRecord.containsKey(role)
                                && !namesByDnsName.containsEntry(ServiceRules.dnsName(role), role)) {
                            changed.remove(role);
                        }
                    }
                });
        if (peer != null) {
            ServiceMembers role = membersByRole.get(peer.getRole());
            long bytes = peers.heapBytes(id) + (role == null ? 0 : role.bytesOf(role.instances.get(id)));
            drop(limit.putPeer(id, peer, bytes), changed);
        }
        Set<String> affectedServices = new HashSet<>(recordsByPeer.get(id));
        if (peer != null) {
            WatchTopics.of(peer).forEach(topic -> affectedServices.addAll(recordsByTopic.get(topic)));
        }
        affectedServices.forEach(name -> putMember(name, id, peer, changed));
    }

    /** Updates the peer's membership in a service record. Either may just have been left out. */
    private void putMember(String name, String id, @Nullable Peer peer, Set<String> changed) {
        ServiceMembers members = membersByRecord.get(name);
        if (members == null || !members.put(id, limit.isPeerLeftOut(id) ? null : peer)) {
            return;
        }
        if (members.instances.containsKey(id)) {
            recordsByPeer.put(id, name);
        } else {
            recordsByPeer.remove(id, name);
        }
        charge(members, changed);
    }

    private void putRecord(ServiceMembers members) {
        Service record = members.service();
        membersByRecord.put(record.getName(), members);
        String leastUsedTopic = Collections.min(
                WatchTopics.of(members.selector),
                Comparator.comparingInt(topic -> recordsByTopic.get(topic).size()));
        recordsByTopic.put(leastUsedTopic, record.getName());
        recordsByNamespace.put(record.getShardNamespace(), record.getName());
    }

    private void removeRecord(String name) {
        ServiceMembers members = membersByRecord.remove(name);
        if (members != null) {
            members.instances.keySet().forEach(id -> recordsByPeer.remove(id, name));
            WatchTopics.of(members.selector).forEach(topic -> recordsByTopic.remove(topic, name));
            recordsByNamespace.remove(members.service().getShardNamespace(), name);
        }
    }

    private void resolve(StoreView view, String name) {
        ServiceMembers members =
                membersByRecord.containsKey(name) ? membersByRecord.get(name) : membersByRole.get(name);
        // A role must not stand in for a record that is left out, which may restrict the peers or require TLS.
        ServiceResolution current = members == null || limit.isServiceLeftOut(name)
                ? null
                : new ServiceResolution(
                        members.service(),
                        members.instances.values(),
                        instances -> clusters.order(view, instances),
                        members.holders(),
                        isNameTaken(view, name));
        ServiceResolution previous =
                current == null ? resolvedServices.remove(name) : resolvedServices.put(name, current);
        if (current != null && current.hasHostName()) {
            byDnsName.put(ServiceRules.dnsName(name), current);
        } else if (previous != null) {
            byDnsName.remove(ServiceRules.dnsName(name), previous);
        }
    }
}
