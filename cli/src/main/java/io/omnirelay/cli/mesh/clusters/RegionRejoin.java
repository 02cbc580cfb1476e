package io.omnirelay.cli.mesh.clusters;

import io.meshkit.api.RegistryException;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.RegionState;
import io.meshkit.v1.RejoinRegionRequest;
import io.meshkit.v1.ReplicationMutationResponse;
import io.meshkit.v1.ReplicationServiceGrpc;
import io.omnirelay.cli.common.Poller;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.ops.regions.LostChanges;
import io.omnirelay.cli.ops.regions.RegionJoining;
import io.omnirelay.cli.ops.regions.ReplicationStatuses;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options and implementation of {@code mesh replication rejoin}. After a forced failover, the former primary may
 * hold changes that the new primary lacks. This class saves those "lost" changes to a file, makes the region a follower
 * again, and waits until it has copied the primary's records.
 */
final class RegionRejoin {
    private static final DateTimeFormatter FILE_TIMESTAMP =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    @Option(
            names = "--out",
            paramLabel = "FILE",
            description = "New file in which to save the lost changes. Default: lost-REGION-TIME.yaml.")
    @Nullable
    Path out;

    @Option(
            names = "--incomplete",
            description = "Rejoin even if the region's history no longer contains all lost changes.")
    boolean allowIncomplete;

    @Option(
            names = "--discard-ended-access",
            description = "Rejoin even if a lost change has ended a principal's access. End it at the primary first.")
    boolean discardEndedAccess;

    /**
     * Rejoins the region, and waits until it has caught up.
     *
     * @param session a session with the region that rejoins
     */
    ReplicationMutationResponse run(MeshCommand mesh, Session session, MutationFlags flags) {
        RegionState regionState =
                ReplicationCommand.requireReplicationStatus(session).getOwn();
        var method = ReplicationServiceGrpc.getRejoinRegionMethod();
        // The request repeats the number of changes that will be discarded, as a confirmation.
        RejoinRegionRequest request = RejoinRegionRequest.newBuilder()
                .setLostRecords(regionState.getLostRecords())
                .setDiscardEndedAccess(discardEndedAccess)
                .build();
        // INVALIDATED is the role of a former primary that was replaced by a forced failover.
        if (regionState.getRole() == RegionRole.REGION_ROLE_INVALIDATED) {
            mesh.textOut()
                    .println(regionState.getRegion() + " has "
                            + ReplicationStatuses.formatChangeCount(regionState.getLostRecords())
                            + " that the primary lacks.");
        }
        if (flags.changesNothing()) {
            return session.call(method, request, flags.options());
        }
        ReplicationMutationResponse response = ReplicationMutationResponse.newBuilder()
                .setReplication(regionState.getReplication())
                .build();
        // BACKFILLING means that the region has already rejoined and is copying: starting again would lose its
        // progress.
        if (regionState.getRole() != RegionRole.REGION_ROLE_BACKFILLING) {
            session.call(
                    method, request, flags.options().toBuilder().setDryRun(true).build());
            flags.confirm("rejoin", regionState.getRegion(), mesh.streams());
            if (regionState.getLostRecords() > 0) {
                saveLostChanges(session, regionState, mesh.textOut());
            }
            response = session.call(method, request, flags.options());
        }
        new Poller(mesh.streams(), mesh.global().timeout())
                .await(() -> RegionJoining.checkInitialCopy(
                        ReplicationStatuses.status(session).getOwn()));
        return response;
    }

    private void saveLostChanges(Session session, RegionState regionState, PrintStream output) {
        Path file = out != null
                ? out
                : Path.of("lost-" + regionState.getRegion().replace('/', '_') + "-"
                        + FILE_TIMESTAMP.format(Instant.now()) + ".yaml");
        long savedCount = new LostChanges(session).save(file, regionState);
        output.println("Saved " + ReplicationStatuses.formatChangeCount(savedCount) + " in " + file.toAbsolutePath());
        output.flush();
        if (savedCount < regionState.getLostRecords() && !allowIncomplete) {
            throw RegistryException.precondition(
                    "cannot rejoin " + regionState.getRegion()
                            + ": rejoining discards the changes that the primary lacks, and only " + savedCount + " of "
                            + regionState.getLostRecords() + " could be saved from the region's history",
                    "Nothing was discarded. Run omnirelay mesh export with that region's client.yaml as --context, then"
                            + " repeat this command with --incomplete.");
        }
    }
}
