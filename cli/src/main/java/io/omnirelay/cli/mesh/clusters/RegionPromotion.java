package io.omnirelay.cli.mesh.clusters;

import com.google.protobuf.util.Timestamps;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.Failover;
import io.meshkit.v1.FailoverEpoch;
import io.meshkit.v1.PolicyRequirement;
import io.meshkit.v1.PreflightCheck;
import io.meshkit.v1.PromoteRegionRequest;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.RegionState;
import io.meshkit.v1.Replication;
import io.meshkit.v1.ReplicationMutationResponse;
import io.meshkit.v1.ReplicationServiceGrpc;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.ops.regions.FailoverRun;
import io.omnirelay.cli.ops.regions.ReplicationStatuses;
import io.omnirelay.cli.ops.regions.ReplicationTexts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Runs a failover to another region for {@code mesh clusters promote} and {@code failback}: it prints the preflight
 * checks, asks for confirmation, starts the failover and waits for its outcome. A planned failover goes through the
 * current primary and loses nothing. A forced one contacts only the target region.
 */
record RegionPromotion(MeshCommand mesh, RegionSessions sessions, MutationFlags flags) {

    /** The options of a planned failover. */
    static final class PlannedFlags {
        @Option(
                names = "--allow-lockout",
                description = "Fail over even if some tokens or certificates are not valid in the new primary region.")
        boolean allowLockout;

        @Option(
                names = "--pause-max",
                paramLabel = "TIME",
                description =
                        "How long writes may pause while the region catches up, before the failover is aborted: 1s to"
                                + " 5m. Default: 5s.")
        @Nullable
        String pauseMax;

        PromoteRegionRequest.Builder request() {
            PromoteRegionRequest.Builder request =
                    PromoteRegionRequest.newBuilder().setAllowLockout(allowLockout);
            return pauseMax == null ? request : request.setPauseMax(Texts.duration("--pause-max", pauseMax));
        }
    }

    /** Runs a planned failover, or waits for one to the same region that is already in progress. */
    int runPlanned(PromoteRegionRequest request) {
        Session primary = sessions.primary();
        RegionState regionState = fetchRegionState(primary);
        Failover lastFailover = regionState.getReplication().getFailover();
        if (ReplicationStatuses.isInProgress(lastFailover)
                && lastFailover.getTo().equals(request.getRegion())
                && !flags.changesNothing()) {
            mesh.textOut().println("The failover to " + lastFailover.getTo() + " is already in progress.");
            return printOutcome(newFailoverRun(primary, request).attach(regionState.getReplication()));
        }
        return isPrimary(regionState, request) ? printAlreadyPrimary(regionState) : run(primary, request);
    }

    /** Runs a forced failover, calling only the target region if its address is known locally. */
    int runForced(PromoteRegionRequest request) {
        Session target = sessions.forRegion(request.getRegion());
        // The status RPC waits for the unreachable old primary, so call it only if the region list already names the
        // target as the primary.
        if (ReplicationStatuses.list(target, target.settings().deadline())
                .getPrimary()
                .getRegion()
                .equals(request.getRegion())) {
            RegionState regionState = ReplicationStatuses.status(target).getOwn();
            if (isPrimary(regionState, request)) {
                return printAlreadyPrimary(regionState);
            }
        }
        return run(target, request);
    }

    /**
     * Returns the region to fail back to, which is the previous primary. If a failover is running, returns its target
     * instead, so that a repeated command waits for that failover.
     */
    String formerPrimary() {
        Replication replication = fetchRegionState(sessions.primary()).getReplication();
        if (ReplicationStatuses.isInProgress(replication.getFailover())) {
            return replication.getFailover().getTo();
        }
        String primary = ReplicationStatuses.currentEpoch(replication).getRegion();
        return replication.getEpochsList().reversed().stream()
                .map(FailoverEpoch::getRegion)
                .filter(region -> !region.equals(primary))
                .findFirst()
                .orElseThrow(() -> RegistryException.precondition(
                        "there is no region to fail back to: " + primary + " has always been the primary",
                        "To promote another region, run: omnirelay mesh clusters promote REGION --reason TEXT"
                                + " --ticket TICKET"));
    }

    /** Returns the replication state that the session's own region reports. */
    private static RegionState fetchRegionState(Session primary) {
        try {
            return ReplicationCommand.requireReplicationStatus(primary).getOwn();
        } catch (RegistryException e) {
            throw e.code().retryable() ? ClusterErrors.primaryUnreachable(e) : e;
        }
    }

    private static boolean isPrimary(RegionState regionState, PromoteRegionRequest request) {
        return regionState.getRole() == RegionRole.REGION_ROLE_PRIMARY
                && regionState.getRegion().equals(request.getRegion())
                && !ReplicationStatuses.isInProgress(
                        regionState.getReplication().getFailover());
    }

    private int printAlreadyPrimary(RegionState regionState) {
        if (!flags.changesNothing()) {
            sessions.recordNewPrimary(regionState.getRegion());
        }
        return ReplicationCommand.printResponse(
                mesh,
                ReplicationMutationResponse.newBuilder()
                        .setReplication(regionState.getReplication())
                        .build(),
                "Nothing to do: " + ReplicationTexts.summary(regionState.getReplication()));
    }

    private int run(Session session, PromoteRegionRequest request) {
        var method = ReplicationServiceGrpc.getPromoteRegionMethod();
        if (flags.requestApproval) {
            return ReplicationCommand.printResponse(mesh, session.call(method, request, flags.options()), "");
        }
        ReplicationMutationResponse dryRunResponse = session.call(
                method,
                request,
                flags.options().toBuilder().setDryRun(true).clearRequestId().build());
        List<PreflightCheck> checks = preflightChecks(dryRunResponse);
        if (flags.dryRun) {
            mesh.print(dryRunResponse, () -> ReplicationTexts.printPreflight(checks, mesh.textOut()));
            requirePassed(checks, request);
            mesh.textOut().println("Dry run: " + request.getRegion() + " would be promoted.");
            return 0;
        }
        ReplicationTexts.printPreflight(checks, mesh.textOut());
        requirePassed(checks, request);
        mesh.streams().flush();
        flags.confirm(request.getForce() ? "force-promote" : "promote", request.getRegion(), mesh.streams());
        return printOutcome(newFailoverRun(session, request).begin(flags.options()));
    }

    private FailoverRun newFailoverRun(Session session, PromoteRegionRequest request) {
        // The extra time to wait beyond the allowed write pause, unless --timeout overrides it.
        Duration grace = mesh.global().settings(FailoverRun.GRACE).deadline();
        return new FailoverRun(sessions::forRegion, session, request, grace, mesh.streams(), step -> {
            mesh.textOut().println(step);
            mesh.streams().flush();
        });
    }

    /** Returns the server's preflight checks, plus one check for each policy requirement. */
    private static List<PreflightCheck> preflightChecks(ReplicationMutationResponse dryRunResponse) {
        List<PreflightCheck> checks = new ArrayList<>(dryRunResponse.getChecksList());
        List<PolicyRequirement> requirements = dryRunResponse.getResult().getRequirementsList();
        for (PolicyRequirement requirement : requirements) {
            String name = requirement.getKind().name().toLowerCase(Locale.ROOT);
            checks.add(PreflightCheck.newBuilder()
                    .setName(name)
                    .setPassed(requirement.getMet())
                    .setFound("policy " + requirement.getPolicy() + " requires " + requirement.getDetail())
                    .setHint(
                            requirement.getKind() == PolicyRequirement.Kind.APPROVAL
                                    ? "Request approval with --request-approval; once it is granted, pass it"
                                            + " with --approval."
                                    : "Specify it with --" + name + ".")
                    .build());
        }
        if (requirements.stream().noneMatch(requirement -> requirement.getKind() == PolicyRequirement.Kind.APPROVAL)) {
            checks.add(PreflightCheck.newBuilder()
                    .setName("approval")
                    .setPassed(true)
                    .setFound("no policy requires one")
                    .build());
        }
        return checks;
    }

    private static void requirePassed(List<PreflightCheck> checks, PromoteRegionRequest request) {
        List<PreflightCheck> failedChecks =
                checks.stream().filter(check -> !check.getPassed()).toList();
        if (!failedChecks.isEmpty()) {
            throw ClusterErrors.preflightFailed(request.getRegion(), failedChecks);
        }
    }

    private int printOutcome(ReplicationMutationResponse response) {
        Failover failover = response.getReplication().getFailover();
        sessions.recordNewPrimary(failover.getTo());
        // Clamped to zero, because the start and end times come from the clocks of different regions.
        long pauseMs =
                Math.max(0, Timestamps.toMillis(failover.getEndedAt()) - Timestamps.toMillis(failover.getStartedAt()));
        return ReplicationCommand.printResponse(
                mesh,
                response,
                failover.getTo() + " is the primary, in epoch "
                        + ReplicationStatuses.currentEpoch(response.getReplication())
                                .getEpoch() + ". "
                        + (failover.getForced()
                                ? "When " + failover.getFrom() + " is back:\nomnirelay mesh replication rejoin "
                                        + failover.getFrom()
                                : "Writes paused for " + ReplicationTexts.formatMillis(pauseMs) + "; nothing was lost.")
                        + (response.getReplication().getFenced()
                                ? "\nWrites are still fenced: omnirelay mesh replication unfence"
                                : ""));
    }
}
