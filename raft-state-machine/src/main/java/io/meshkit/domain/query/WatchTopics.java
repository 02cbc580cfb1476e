package io.meshkit.domain.query;

import io.meshkit.domain.records.ShardKind;
import io.meshkit.domain.services.Selection;
import io.meshkit.domain.validation.LabelSelector;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.Shard;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/**
 * Coarse topics of changes and filters: a change can match a filter only if they share a topic. A filter's other
 * conditions are not part of the topics.
 */
public final class WatchTopics {
    private static final String PEER = "peer";
    private static final String SHARD = "shard";

    private WatchTopics() {}

    /** The topics of the change: its kind, the record itself, and the groups that it is in before or after. */
    public static List<String> of(RecordChange change) {
        String kind = change.getKind();
        List<String> topics = new ArrayList<>(List.of(kind, named(kind, change.getName())));
        if (kind.equals(SHARD)) {
            topics.add(within(ShardKind.SHARD.namespace(change.getName())));
        }
        addGroups(change.getBefore(), topics);
        addGroups(change.getAfter(), topics);
        return topics;
    }

    private static void addGroups(RegistryRecord record, List<String> topics) {
        if (record.hasShard()) {
            Shard shard = record.getShard();
            topics.add(ofNode(shard.getOwnerNodeId()));
            topics.add(ofNode(shard.getHolder().getNodeId()));
        } else if (record.hasPeer()) {
            addGroups(record.getPeer(), topics);
        }
    }

    private static void addGroups(Peer peer, List<String> topics) {
        topics.add(ofRole(peer.getRole()));
        topics.add(ofCluster(peer.getClusterId()));
        peer.getMeta().getLabelsMap().forEach((key, value) -> topics.add(ofLabel(key, value)));
    }

    /** The topics of all groups that the peer is in. */
    public static List<String> of(Peer peer) {
        List<String> topics = new ArrayList<>(List.of(PEER));
        addGroups(peer, topics);
        return topics;
    }

    /** A topic of all peers that belong to the service. */
    public static String of(Selection service) {
        return ofPeers(ListPeersRequest.newBuilder()
                .setRole(service.role())
                .setLabelSelector(service.service().getLabelSelector())
                .build());
    }

    /** A topic of all peers that the valid request matches. */
    static String ofPeers(ListPeersRequest request) {
        if (!request.getRole().isEmpty()) {
            return ofRole(request.getRole());
        }
        SortedMap<String, String> labels =
                LabelSelector.ofChecked(request.getLabelSelector()).required();
        if (!labels.isEmpty()) {
            return ofLabel(labels.firstKey(), labels.firstEntry().getValue());
        }
        return request.getClusterId().isEmpty() ? PEER : ofCluster(request.getClusterId());
    }

    /** A topic of the namespace's shards that the node owns or holds; an empty namespace or node stands for any. */
    static String ofShards(String namespace, String nodeId) {
        if (!nodeId.isEmpty()) {
            return ofNode(nodeId);
        }
        return namespace.isEmpty() ? SHARD : within(namespace);
    }

    private static String ofNode(String nodeId) {
        return SHARD + " node " + nodeId;
    }

    private static String ofRole(String role) {
        return PEER + " role " + role;
    }

    private static String ofCluster(String clusterId) {
        return PEER + " cluster " + clusterId;
    }

    private static String ofLabel(String key, String value) {
        return PEER + " label " + key + "=" + value;
    }

    static String named(String kind, String name) {
        return kind + "=" + name;
    }

    /** Only shards have a namespace. */
    static String within(String namespace) {
        return SHARD + "/" + namespace;
    }
}
