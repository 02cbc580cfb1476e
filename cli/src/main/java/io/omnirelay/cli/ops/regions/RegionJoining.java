package io.omnirelay.cli.ops.regions;

import io.meshkit.api.RegistryException;
import io.meshkit.v1.AddRegionRequest;
import io.meshkit.v1.FollowPrimaryRequest;
import io.meshkit.v1.GetReplicationStatusResponse;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.NodeAddress;
import io.meshkit.v1.Region;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.RegionState;
import io.meshkit.v1.RegionStatus;
import io.meshkit.v1.Replication;
import io.meshkit.v1.ReplicationMutationResponse;
import io.meshkit.v1.ReplicationScope;
import io.meshkit.v1.ReplicationServiceGrpc;
import io.meshkit.v1.StartReplicationRequest;
import io.omnirelay.cli.common.Poller;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.Streams;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code mesh replication start} and {@code add}, which set up replication between regions. Each region is a
 * separate quorum (Raft cluster). This class makes one quorum the primary region, adds others as follower regions, and
 * waits until they reach each other. Not thread-safe.
 */
public final class RegionJoining {
    private static final @Nullable Duration NO_TIMEOUT = null;
    private final Session primary;
    private final Streams streams;
    private long lastContactNanos;

    public RegionJoining(Session primary, Streams streams) {
        this.primary = primary;
        this.streams = streams;
    }

    public ReplicationMutationResponse start(String name, ReplicationScope scope, MutationOptions options) {
        // getOwn() is the replication state of the quorum that was queried.
        Region region = buildRegion(name, ReplicationStatuses.status(primary).getOwn(), primary);
        return primary.call(
                ReplicationServiceGrpc.getStartReplicationMethod(),
                StartReplicationRequest.newBuilder()
                        .setRegion(region)
                        .setScope(scope)
                        .build(),
                options);
    }

    /**
     * Adds a follower region. Both quorums are changed only after a dry run succeeds on both. Repeating the call
     * completes an interrupted one.
     *
     * @param replace whether to overwrite records that the new region already has
     * @return the primary's response
     */
    public ReplicationMutationResponse add(
            String name, Session followerSession, boolean replace, MutationOptions options) {
        RegionState followerState = ReplicationStatuses.status(followerSession).getOwn();
        RegionState primaryState = ReplicationStatuses.status(primary).getOwn();
        requireJoinable(name, primaryState, followerState);

        var method = ReplicationServiceGrpc.getAddRegionMethod();
        AddRegionRequest request = AddRegionRequest.newBuilder()
                .setRegion(buildRegion(name, followerState, followerSession))
                .setHighestIssued(followerState.getHighestIssued())
                .build();
        // Etags, request ids and approvals are meant for the primary.
        MutationOptions followerOptions = MutationOptions.newBuilder()
                .setReason(options.getReason())
                .setChangeTicket(options.getChangeTicket())
                .build();
        MutationOptions dryRunOptions =
                followerOptions.toBuilder().setDryRun(true).build();
        sendFollowPrimary(
                followerSession, primary.call(method, request, dryRunOptions).getReplication(), replace, dryRunOptions);
        ReplicationMutationResponse response = primary.call(method, request, options);
        if (!options.getDryRun() && !options.getRequestApproval()) {
            sendFollowPrimary(followerSession, response.getReplication(), replace, followerOptions);
        }
        return response;
    }

    /** Like {@link #add}, but fails instead of replacing records that the follower already has. */
    public void addWithoutReplacing(String name, Session followerSession, MutationOptions options) {
        add(name, followerSession, false, options);
    }

    private static void sendFollowPrimary(
            Session followerSession, Replication replication, boolean replace, MutationOptions options) {
        followerSession.call(
                ReplicationServiceGrpc.getFollowPrimaryMethod(),
                FollowPrimaryRequest.newBuilder()
                        .setReplication(replication)
                        .setReplace(replace)
                        .build(),
                options);
    }

    private static void requireJoinable(String name, RegionState primaryState, RegionState followerState) {
        if (followerState.getRegion().isEmpty()) {
            return;
        }

        if (!followerState
                .getReplication()
                .getId()
                .equals(primaryState.getReplication().getId())) {
            throw RegistryException.precondition(
                    "the quorum to add is already the region " + followerState.getRegion()
                            + " of another replication group, whose primary is "
                            + ReplicationStatuses.currentEpoch(followerState.getReplication())
                                    .getRegion(),
                    "A quorum can belong to only one replication group. First run, with that quorum's context:"
                            + " omnirelay mesh replication leave");
        }
        if (!followerState.getRegion().equals(name)) {
            throw RegistryException.precondition(
                    "cannot add region " + name + ": the quorum in --from-context is already the region "
                            + followerState.getRegion(),
                    "Set --from-context to the client.yaml of the quorum that should become " + name + ".");
        }
    }

    private static Region buildRegion(String name, RegionState regionState, Session session) {
        if (regionState.getPrincipal().isEmpty()) {
            throw RegistryException.precondition(
                    "the quorum of " + name + " has no certificate for connecting to other regions",
                    "Create one with `omnirelay quorum link`, or set replication.certificate; then restart its nodes.");
        }
        Region.Builder region = Region.newBuilder()
                .setName(name)
                .setQuorumId(regionState.getQuorumId())
                .setPrincipal(regionState.getPrincipal());
        session.client()
                .endpoints()
                .forEach(node -> region.addNodes(NodeAddress.newBuilder()
                        .setNode(node.node())
                        .setHost(node.host())
                        .setHttpsPort(node.httpsPort())
                        .setGrpcPort(node.grpcPort())));
        return region.build();
    }

    /**
     * Waits until the region is a follower, and it and the primary reach each other.
     *
     * @param unreachableTimeout how long the regions may be unable to reach each other
     * @throws RegistryException PRECONDITION_FAILED with the cause, after that time
     */
    public void awaitContact(String name, Session followerSession, Duration unreachableTimeout) {
        lastContactNanos = System.nanoTime();
        new Poller(streams, NO_TIMEOUT).await(() -> {
            GetReplicationStatusResponse followerStatus = ReplicationStatuses.status(followerSession);
            String primaryName = ReplicationStatuses.currentEpoch(
                            followerStatus.getOwn().getReplication())
                    .getRegion();
            RegionStatus linkToPrimary = ReplicationStatuses.statusOf(followerStatus, primaryName);
            if (!linkToPrimary.getReachable()) {
                return unreachable(name, primaryName, linkToPrimary.getProblem(), unreachableTimeout);
            }
            Optional<Poller.UnmetCondition> copyProgress = checkInitialCopy(followerStatus.getOwn());
            if (copyProgress.isPresent()) {
                lastContactNanos = System.nanoTime();
                return copyProgress;
            }
            RegionStatus linkToFollower = ReplicationStatuses.statusOf(ReplicationStatuses.status(primary), name);
            return linkToFollower.getReachable()
                    ? Optional.empty()
                    : unreachable(primaryName, name, linkToFollower.getProblem(), unreachableTimeout);
        });
    }

    /** Describes why the region has not finished its initial copy of the records, or returns empty if it has. */
    public static Optional<Poller.UnmetCondition> checkInitialCopy(RegionState regionState) {
        if ((regionState.getRole() == RegionRole.REGION_ROLE_FOLLOWER && !regionState.getRecovering())
                || regionState.getRole() == RegionRole.REGION_ROLE_PRIMARY) {
            return Optional.empty();
        }
        // getTrouble() describes the region's current problem, and is empty if there is none.
        String text = regionState.getRegion() + " is " + Names.format(regionState.getRole())
                + (regionState.getTrouble().isEmpty() ? "" : ": " + regionState.getTrouble());
        return Optional.of(new Poller.UnmetCondition(text, text));
    }

    private Optional<Poller.UnmetCondition> unreachable(
            String from, String to, String problem, Duration unreachableTimeout) {
        String text = from + " cannot reach " + to + ": " + problem;
        if (System.nanoTime() - lastContactNanos > unreachableTimeout.toNanos()) {
            throw RegistryException.precondition(
                    text,
                    "The region was added and keeps retrying. Each quorum must trust the other (omnirelay quorum link"
                            + " --trust), and reach it at the addresses in its client.yaml. Fix that, then repeat this"
                            + " command.");
        }
        return Optional.of(new Poller.UnmetCondition("waiting until " + from + " reaches " + to, text));
    }
}
