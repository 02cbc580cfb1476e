package io.meshkit.domain.replication;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.FencingFloor;
import io.meshkit.domain.kernel.ReplicatedScope;
import io.meshkit.domain.kernel.Topology;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.NodeAddress;
import io.meshkit.v1.Region;
import io.meshkit.v1.Replication;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Validates the region descriptions and replication records in the requests of cross-region replication, without
 * reading the state. Errors are collected in a {@link Check}.
 */
final class RegionChecks {
    private static final int NAME_MAX = 63;
    private static final int PORT_MAX = 65_535;
    /** The largest counter value in a request; it must leave room for further increments. */
    private static final long NUMBER_MAX = FencingFloor.MAX;

    /** The lower maximum that members at feature level 2 (an older cluster-wide version) enforce. */
    private static final long NUMBER_MAX_AT_LEVEL_2 = 1L << 50;

    private RegionChecks() {}

    static void checkRegion(String field, Region region, Check check) {
        check.id(field + ".name", region.getName())
                .text(field + ".name", region.getName(), NAME_MAX)
                .id(field + ".quorumId", region.getQuorumId())
                .text(field + ".principal", region.getPrincipal(), DomainLimits.SPIFFE_ID_MAX)
                .that(
                        region.getPrincipal().startsWith("spiffe://"),
                        () -> Errors.invalid(
                                field + ".principal",
                                "region " + region.getName()
                                        + " has no SPIFFE id with which to authenticate to other regions",
                                "Set replication.certificate, replication.key and replication.ca on each of its"
                                        + " nodes."))
                .that(
                        region.getNodesCount() > 0 && isDistinct(region.getNodesList(), NodeAddress::getNode),
                        () -> Errors.invalid(
                                field + ".nodes",
                                "the node list of region " + region.getName()
                                        + (region.getNodesCount() == 0 ? " is empty" : " contains duplicates"),
                                "Specify each of the quorum's nodes once."))
                .each(
                        field + ".nodes",
                        region.getNodesCount(),
                        i -> checkNode(field + ".nodes[" + i + "]", region.getNodes(i), check));
    }

    static void checkHighestIssued(long highestIssued, Check check) {
        check.number("highestIssued", highestIssued, 0, NUMBER_MAX);
    }

    private static void checkNode(String field, NodeAddress node, Check check) {
        check.id(field + ".node", node.getNode())
                .required(
                        field + ".host",
                        node.getHost(),
                        "Specify a host name or address that the other regions can reach.")
                .text(field + ".host", node.getHost())
                .number(field + ".httpsPort", node.getHttpsPort(), 0, PORT_MAX)
                .number(field + ".grpcPort", node.getGrpcPort(), 1, PORT_MAX);
    }

    static void checkReplication(String field, Replication record, Check check) {
        checkReplication(field, record, NUMBER_MAX, check);
    }

    /**
     * Below feature level 3 (RECOVERY), applies the lower limits that older members enforce. Returns the error, or
     * null.
     */
    static @Nullable ErrorDetail checkLevel2Limits(CommandContext context, String field, Replication record) {
        Check check = new Check();
        if (context.featureLevel() < FeatureLevel.RECOVERY) {
            checkReplication(field, record, NUMBER_MAX_AT_LEVEL_2, check);
        }
        return check.error().orElse(null);
    }

    private static void checkReplication(String field, Replication record, long numberMax, Check check) {
        Topology topology = new Topology(record);
        check.that(
                        topology.epoch() > 0
                                && record.getMeta().getVersion() > 0
                                && topology.region(topology.primary()).isPresent()
                                && isDistinct(record.getRegionsList(), Region::getName),
                        () -> Errors.invalid(
                                field,
                                field + " is not a valid description of the regions",
                                "Call AddRegion in the primary region, and pass the replication record of its response"
                                        + " unchanged."))
                .each(field + ".regions", record.getRegionsCount(), i -> {
                    String regionField = field + ".regions[" + i + "]";
                    checkRegion(regionField, record.getRegions(i), check);
                    // Each region generates ids that equal its number modulo ID_STRIDE, so the number must be below
                    // that. Its lease ids and fencing tokens (grants) start above grantsAbove.
                    check.number(regionField + ".number", record.getRegions(i).getNumber(), 1, Topology.ID_STRIDE - 1)
                            .atMost(
                                    numberMax,
                                    record.getRegions(i).getGrantsAbove(),
                                    regionField + ".grantsAbove",
                                    "grants");
                });
        ReplicatedScope.check(field + ".scope", record.getScope(), check);
    }

    private static <T> boolean isDistinct(List<T> items, Function<T, String> name) {
        return new TreeSet<>(items.stream().map(name).toList()).size() == items.size();
    }
}
