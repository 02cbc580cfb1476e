package io.meshkit.server.discovery.dns;

import com.google.common.hash.Hashing;
import io.meshkit.domain.services.HostPort;
import io.meshkit.domain.services.ServiceInstance;
import io.meshkit.domain.services.ServiceResolution;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * Selects, orders and weights the peers (instances) of a service for a DNS answer to one client. A service can split
 * its traffic by weight between subsets, which are named groups of its peers.
 *
 * <p>A load balancer that discovers servers through DNS drops any server that is missing from an answer. So if an
 * answer cannot hold all peers, it must hold the same ones each time, whichever registry node responds. Rendezvous
 * hashing on the client's address achieves that, and still spreads different clients over different peers.
 */
final class Targets {
    private static final int WEIGHT_MAX = 65_535;

    /** HAProxy divides an SRV weight by this and rounds up, so only multiples of it keep their ratios. */
    private static final int WEIGHT_STEP = 256;

    private Targets() {}

    /**
     * One peer in an answer.
     *
     * @param rank the position among the peers of the same subset and priority, from 0
     */
    record Target(HostPort address, String subset, int subsetWeight, int priority, int rank) {
        static Target unweighted(HostPort address) {
            return new Target(address, "", 1, 0, 0);
        }
    }

    private record Group(String subset, int priority) {
        static Group of(Target target) {
            return new Group(target.subset(), target.priority());
        }
    }

    private record HashedAddress(HostPort address, long hash) {}

    /**
     * Returns the peers by priority. Within a priority, the subsets are interleaved, so that a truncated answer still
     * has peers of every subset.
     */
    static List<Target> of(ServiceResolution service, List<String> subsets, boolean needsIp, InetAddress client) {
        byte[] seed = client.getAddress();
        List<Target> targets = new ArrayList<>();
        for (String subset : subsets) {
            List<List<ServiceInstance>> priorities = PeerSamples.of(service, subset, needsIp, client);
            int weight = subsets.size() == 1 ? 1 : service.weight(subset);
            for (int priority = 0; priority < priorities.size(); priority++) {
                List<HashedAddress> rankedPeers = priorities.get(priority).stream()
                        .map(instance -> new HashedAddress(instance.target(), hash(seed, instance.target())))
                        .sorted(Comparator.comparingLong(HashedAddress::hash))
                        .toList();
                for (int rank = 0; rank < rankedPeers.size(); rank++) {
                    targets.add(new Target(rankedPeers.get(rank).address(), subset, weight, priority, rank));
                }
            }
        }
        targets.sort(Comparator.comparingInt(Target::priority).thenComparingInt(Target::rank));
        return targets;
    }

    private static long hash(byte[] seed, HostPort address) {
        return Hashing.murmur3_128()
                .newHasher()
                .putBytes(seed)
                .putUnencodedChars(address.host())
                .putInt(address.port())
                .hash()
                .asLong();
    }

    /**
     * Returns the SRV weights, in the order of the targets. Each subset's weight is divided among its targets. The
     * weights are scaled up as far as possible while the smallest stays a multiple of {@link #WEIGHT_STEP}.
     */
    static int[] weights(List<Target> targets) {
        if (targets.stream().map(Target::subset).distinct().count() <= 1) {
            return targets.stream().mapToInt(target -> 1).toArray();
        }
        Map<Group, Long> sizes = targets.stream().collect(Collectors.groupingBy(Group::of, Collectors.counting()));
        ToDoubleFunction<Target> share =
                target -> (double) target.subsetWeight() / sizes.getOrDefault(Group.of(target), 1L);
        Map<Integer, DoubleSummaryStatistics> shares =
                targets.stream().collect(Collectors.groupingBy(Target::priority, Collectors.summarizingDouble(share)));
        return targets.stream()
                .mapToInt(target ->
                        weight(share.applyAsDouble(target), Objects.requireNonNull(shares.get(target.priority()))))
                .toArray();
    }

    private static int weight(double share, DoubleSummaryStatistics shareStatistics) {
        // Scale the largest share to WEIGHT_MAX, round the resulting smallest weight down to a multiple of WEIGHT_STEP,
        // and derive this weight from the smallest.
        double smallestWeight = WEIGHT_MAX * shareStatistics.getMin() / shareStatistics.getMax();
        double roundedSmallestWeight =
                smallestWeight < WEIGHT_STEP ? smallestWeight : Math.floor(smallestWeight / WEIGHT_STEP) * WEIGHT_STEP;
        return Math.clamp(Math.round(roundedSmallestWeight * share / shareStatistics.getMin()), 1, WEIGHT_MAX);
    }
}
