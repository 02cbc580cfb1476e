package io.meshkit.domain.rebalance;

import io.meshkit.api.XxHash64;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/**
 * The order in which a namespace uses nodes that are otherwise equal. It takes one node from each zone in turn, and
 * differs from namespace to namespace, so that many small namespaces spread over the workers without coordination.
 */
final class NodeOrder {
    private NodeOrder() {}

    static List<BalancedPeer> sorted(String namespace, Collection<BalancedPeer> nodes) {
        record Entry(BalancedPeer node, long hash) {}
        List<Entry> entries = nodes.stream()
                .map(node ->
                        new Entry(node, XxHash64.hash((namespace + "/" + node.id()).getBytes(StandardCharsets.UTF_8))))
                .sorted(Comparator.comparingLong(Entry::hash))
                .toList();
        TreeMap<String, Integer> countByZone = new TreeMap<>();
        TreeMap<Integer, List<BalancedPeer>> turns = new TreeMap<>();
        for (Entry entry : entries) {
            BalancedPeer node = entry.node();
            int turn = node.acceptsNewShards()
                    ? countByZone.merge(node.candidate().zone(), 1, Integer::sum)
                    : Integer.MAX_VALUE;
            turns.computeIfAbsent(turn, _ -> new ArrayList<>()).add(node);
        }
        return turns.values().stream().flatMap(List::stream).toList();
    }
}
