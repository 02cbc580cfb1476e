package io.meshkit.server.discovery;

import static io.meshkit.domain.records.PeerKind.PEER;
import static io.meshkit.domain.records.ServiceKind.SERVICE;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.Multiset;
import com.google.common.collect.SetMultimap;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.query.WatchTopics;
import io.meshkit.domain.services.ClusterOrder;
import io.meshkit.domain.services.Instance;
import io.meshkit.domain.services.Resolution;
import io.meshkit.domain.services.Selection;
import io.meshkit.domain.services.ServiceNames;
import io.meshkit.domain.services.ServiceSources;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.Peer;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.Service;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** All services and peers. A change resolves only the services that it concerns again. Thread: one updates, any number read. */
public final class Catalog {
    /** Ids that differ in case only are neighbours, since DNS cannot tell them apart. */
    private final NavigableMap<String, Peer> peers =
            new ConcurrentSkipListMap<>(String.CASE_INSENSITIVE_ORDER.thenComparing(Comparator.naturalOrder()));

    /** What follows each dot in the ids of peers, in lower case. */
    private final Multiset<String> idSuffixes = ConcurrentHashMultiset.create();

    private final Map<String, Resolution> resolved = new ConcurrentSkipListMap<>();
    private final Map<String, Members> records = new HashMap<>();
    /** The names of the service records, by the topic of their peers. */
    private final SetMultimap<String, String> recordsByTopic = HashMultimap.create();

    private final SetMultimap<String, String> recordsByNamespace = HashMultimap.create();
    private final Map<String, Members> roles = new HashMap<>();
    private ClusterOrder clusters = new ClusterOrder(List.of());
    private volatile long revision;

    private record Members(Selection selection, TreeMap<String, Instance> instances) {
        Members(Selection selection) {
            this(selection, new TreeMap<>());
        }

        /** @return whether that changed anything */
        boolean put(String id, @Nullable Peer peer) {
            Instance now = peer == null ? null : selection.instance(peer);
            return !Objects.equals(now, now == null ? instances.remove(id) : instances.put(id, now));
        }
    }

    public @Nullable Resolution service(String name) {
        return resolved.get(name);
    }

    /** In order of name. */
    public Collection<Resolution> services() {
        return resolved.values();
    }

    /** Those with the id in any case; without annotations. */
    public List<Peer> peers(String id) {
        return List.copyOf(peers.subMap(id.toUpperCase(Locale.ROOT), true, id.toLowerCase(Locale.ROOT), true)
                .values());
    }

    /** Whether the id of some peer ends in a dot and this, which is in lower case. */
    public boolean hasPeersBelow(String suffix) {
        return idSuffixes.contains(suffix);
    }

    /** Of the state that it last read. */
    public long revision() {
        return revision;
    }

    /** @return the services that may be different now */
    Set<String> update(StoreView view, CatalogChanges changes) {
        if (changes.all) {
            changes.peers.addAll(peers.keySet());
            changes.services.addAll(records.keySet());
            ServiceSources.forEach(view, PEER, peer -> changes.peers.add(peer.getId()));
            ServiceSources.forEach(view, SERVICE, service -> changes.services.add(service.getName()));
        }
        Set<String> changed = new HashSet<>(changes.services);
        changes.services.forEach(this::removeRecord);
        changes.peers.forEach(id -> putPeer(id, PEER.get(view, PEER.ref(id)), changed));
        changes.services.forEach(name ->
                Optional.ofNullable(SERVICE.get(view, SERVICE.ref(name))).ifPresent(record -> putRecord(view, record)));
        if (changes.all || changes.clusters) {
            clusters = ServiceSources.clusters(view);
            changed.addAll(resolved.keySet());
        }
        changes.namespaces.forEach(namespace -> changed.addAll(recordsByNamespace.get(namespace)));
        changed.forEach(name -> resolve(view, name));
        revision = StateMeta.revision(view);
        return changed;
    }

    private void putPeer(String id, @Nullable Peer peer, Set<String> changed) {
        Peer before = peer == null
                ? peers.remove(id)
                : peers.put(
                        id,
                        peer.toBuilder()
                                .setMeta(RecordMeta.newBuilder()
                                        .putAllLabels(peer.getMeta().getLabelsMap()))
                                .build());
        if ((before == null) != (peer == null)) {
            countSuffixes(id, peer != null);
        }
        Stream.of(before, peer)
                .filter(Objects::nonNull)
                .map(Peer::getRole)
                .distinct()
                .filter(ServiceNames::isValid)
                .forEach(role -> {
                    Members members = roles.computeIfAbsent(role, unused -> new Members(Selection.ofRole(role)));
                    if (members.put(id, peer)) {
                        changed.add(role);
                    }
                    if (members.instances().isEmpty()) {
                        roles.remove(role);
                    }
                });
        Stream.of(before, peer)
                .filter(Objects::nonNull)
                .flatMap(state -> WatchTopics.of(state).stream())
                .distinct()
                .flatMap(topic -> recordsByTopic.get(topic).stream())
                .forEach(name -> {
                    if (Objects.requireNonNull(records.get(name)).put(id, peer)) {
                        changed.add(name);
                    }
                });
    }

    private void countSuffixes(String id, boolean added) {
        for (int dot = id.indexOf('.'); dot >= 0; dot = id.indexOf('.', dot + 1)) {
            String suffix = id.substring(dot + 1).toLowerCase(Locale.ROOT);
            if (added) {
                idSuffixes.add(suffix);
            } else {
                idSuffixes.remove(suffix);
            }
        }
    }

    private void putRecord(StoreView view, Service record) {
        Members members = new Members(new Selection(record));
        // The view can be ahead of the changes. Use the peers as they are known here, because their topics decide when
        // they leave.
        ServiceSources.candidates(view, members.selection())
                .orElse(peers.keySet())
                .forEach(id -> members.put(id, peers.get(id)));
        records.put(record.getName(), members);
        String leastCrowded = Collections.min(
                WatchTopics.of(members.selection()),
                Comparator.comparingInt(topic -> recordsByTopic.get(topic).size()));
        recordsByTopic.put(leastCrowded, record.getName());
        recordsByNamespace.put(record.getShardNamespace(), record.getName());
    }

    private void removeRecord(String name) {
        Members members = records.remove(name);
        if (members != null) {
            WatchTopics.of(members.selection()).forEach(topic -> recordsByTopic.remove(topic, name));
            recordsByNamespace.remove(members.selection().service().getShardNamespace(), name);
        }
    }

    private void resolve(StoreView view, String name) {
        Members members = records.containsKey(name) ? records.get(name) : roles.get(name);
        if (members == null) {
            resolved.remove(name);
            return;
        }
        Service service = members.selection().service();
        resolved.put(
                name,
                new Resolution(
                        service,
                        members.instances().values(),
                        clusters,
                        ServiceSources.holders(view, service.getShardNamespace())));
    }
}
