package io.omnirelay.cli.mesh;

import io.meshkit.api.RegistryException;
import io.meshkit.v1.GetReplicationStatusResponse;
import io.meshkit.v1.ListRegionsResponse;
import io.meshkit.v1.Region;
import io.meshkit.v1.RegionStatus;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.ops.regions.ReplicationStatuses;
import io.omnirelay.cli.output.Prose;
import io.omnirelay.cli.output.ShellWord;
import io.omnirelay.cli.output.Streams;
import java.util.List;

/** Warns about the regions that a revocation may not reach. A failed lookup never fails the command. */
public final class RevocationReach {
    /** What is revoked, which decides where else it can be valid. */
    public enum Target {
        /** One token or certificate, which other regions accept only while credentials are shared. */
        ONE_CREDENTIAL,
        /** The credentials of a principal or batch, which any region may have issued. */
        MATCHING_CREDENTIALS,
        /** A batch of join tokens, which are never shared. */
        JOIN_TOKENS
    }

    private final Session session;
    private final Streams streams;
    private final ListRegionsResponse regions;

    /** Lists the regions. Call it before the revocation, which may end the caller's own access. */
    public RevocationReach(Session sessionOfOneRegion, Streams streams) {
        this.session = sessionOfOneRegion;
        this.streams = streams;
        this.regions = listRegions(sessionOfOneRegion, streams);
    }

    private static ListRegionsResponse listRegions(Session session, Streams streams) {
        try {
            return ReplicationStatuses.list(session);
        } catch (RegistryException e) {
            Prose.wrap(
                    "warning: failed to list the regions: " + e.detail().getMessage()
                            + ". If the registry has several regions, check that revocations have reached each of them.",
                    "",
                    streams.err());
            return ListRegionsResponse.getDefaultInstance();
        }
    }

    /** Names the regions, if any, in which to repeat {@code omnirelay mesh COMMAND ARGUMENT}. */
    public void warn(Target target, String command, String argument) {
        List<String> missed = missedRegions(target);
        if (!missed.isEmpty()) {
            String note = target == Target.ONE_CREDENTIAL ? "; a region that never had it answers NOT_FOUND" : "";
            print(
                    "this revocation may not reach " + String.join(", ", missed) + ". Repeat it there" + note,
                    command + " " + ShellWord.quote(argument));
        }
    }

    /** Warns that the end of sharing strands revocations. No status tells whether all of them have been copied. */
    public void warnOfUnsharing() {
        if (regions.getRegionsCount() > 1) {
            print(
                    "without sharing, revocations are not copied between " + String.join(", ", names())
                            + ". Repeat those of the last seconds, or from while a region was unreachable, in each"
                            + " region. For a token",
                    "access tokens delete ID");
        }
    }

    /** Warns that a region which is removed or detached keeps its copies of shared credentials. */
    public void warnOfSeparation(String region) {
        if (regions.getRegionsCount() > 1 && mayHaveShared()) {
            print(
                    region + " and the other regions will keep accepting any credentials that they have shared, but"
                            + " will no longer exchange revocations. Revoke those credentials on both sides. For a token",
                    "access tokens delete ID");
        }
    }

    private boolean mayHaveShared() {
        try {
            GetReplicationStatusResponse status = ReplicationStatuses.status(session);
            return status.getOwn().getReplication().getCredentialsShared()
                    || !stillSharing(status).isEmpty();
        } catch (RegistryException e) {
            return true;
        }
    }

    private List<String> names() {
        return regions.getRegionsList().stream().map(Region::getName).toList();
    }

    private List<String> missedRegions(Target target) {
        List<String> others = names().stream()
                .filter(name -> !name.equals(regions.getRegion()))
                .toList();
        if (others.isEmpty() || target == Target.JOIN_TOKENS) {
            return others;
        }
        GetReplicationStatusResponse status;
        try {
            status = ReplicationStatuses.status(session);
        } catch (RegistryException e) {
            return others;
        }
        if (!status.getOwn().getReplication().getCredentialsShared()) {
            return target == Target.ONE_CREDENTIAL ? stillSharing(status) : others;
        }
        List<String> copying = status.getRegionsList().stream()
                .filter(region ->
                        region.getReachable() && region.getState().getTrouble().isEmpty())
                .map(RegionStatus::getRegion)
                .toList();
        return others.stream().filter(name -> !copying.contains(name)).toList();
    }

    /** Returns the regions that may not have learned yet that sharing was turned off, and so may keep their copies. */
    private static List<String> stillSharing(GetReplicationStatusResponse status) {
        return status.getRegionsList().stream()
                .filter(region ->
                        !region.hasState() || region.getState().getReplication().getCredentialsShared())
                .map(RegionStatus::getRegion)
                .toList();
    }

    private void print(String text, String command) {
        Prose.wrap("warning: " + text + ":", "", streams.err());
        // The command is not wrapped, because its first line alone would run in the wrong region.
        streams.err().println("  omnirelay mesh " + command + " --context FILE");
    }
}
