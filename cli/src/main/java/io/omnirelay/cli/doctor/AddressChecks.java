package io.omnirelay.cli.doctor;

import io.meshkit.client.Endpoint;
import io.meshkit.v1.Region;
import io.omnirelay.cli.common.CurrentMembers;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Checks, for {@code omnirelay doctor}, that the endpoints which clients and other regions use still match the quorum's
 * current members. They go stale when members are replaced.
 */
public final class AddressChecks {
    private AddressChecks() {}

    /**
     * Warns if client.yaml names a former member.
     *
     * @param members the current members; empty if unknown
     */
    public static Optional<Finding> checkContext(List<Endpoint> context, List<Endpoint> members) {
        return CurrentMembers.areStale(context, members)
                ? Optional.of(DoctorCheck.ADDRESSES
                        .warning("client.yaml", difference(context, members), "Update its endpoints")
                        .withCommand("omnirelay context refresh"))
                : Optional.empty();
    }

    /**
     * Warns if the addresses that other regions have stored for this region include a former member.
     *
     * @param members the current members; empty if unknown
     */
    public static Optional<Finding> checkRegion(Region region, List<Endpoint> members) {
        List<Endpoint> configuredEndpoints = CurrentMembers.endpoints(region.getNodesList());
        return CurrentMembers.areStale(configuredEndpoints, members)
                ? Optional.of(DoctorCheck.ADDRESSES
                        .warning(
                                region.getName(),
                                "the replication configuration for this region is out of date: "
                                        + difference(configuredEndpoints, members),
                                "Refresh this region's client.yaml, and add the region again at the primary")
                        .withCommand("omnirelay mesh replication add " + region.getName() + " --from-context FILE"))
                : Optional.empty();
    }

    private static String difference(List<Endpoint> configuredEndpoints, List<Endpoint> members) {
        return "it lists " + ids(configuredEndpoints) + ", but the members are " + ids(members);
    }

    private static String ids(List<Endpoint> endpoints) {
        return endpoints.stream().map(Endpoint::node).sorted().collect(Collectors.joining(", "));
    }
}
