package io.omnirelay.cli.mesh.access;

import io.meshkit.api.RegistryException;
import io.meshkit.domain.replication.RegionStates;
import io.meshkit.v1.AccessServiceGrpc;
import io.meshkit.v1.EndAccessRequest;
import io.meshkit.v1.EndAccessResponse;
import io.meshkit.v1.GetReplicationStatusResponse;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.RegionStatus;
import io.omnirelay.cli.common.Poller;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.mesh.BulkChange;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.ops.regions.ReplicationStatuses;
import io.omnirelay.cli.output.ShellWord;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/** {@code mesh access end}: asks the registry to end a principal's access, and waits until every region has done so. */
record EndAccess(MeshCommand mesh, EndAccessRequest request, MutationFlags flags) {
    /** Replication takes far less, unless a region is cut off. */
    private static final Duration REGIONS_TIMEOUT = Duration.ofSeconds(15);

    int run() {
        try (Session session = mesh.session()) {
            // With its request id, a repeated command gets the first answer although no access is left to end.
            if (flags.dryRun || flags.requestId.isEmpty()) {
                MutationOptions dryRun =
                        flags.options().toBuilder().setDryRun(true).build();
                BulkChange.announce(describe(call(session, dryRun)), mesh.streams());
            }
            flags.confirm("revoke all access of", request.getPrincipal(), mesh.streams());
            EndAccessResponse response = call(session, flags.options());
            mesh.print(response, () -> print(response));
            if (!flags.dryRun && response.getReplicationSequence() > 0) {
                awaitRegions(session, response.getReplicationSequence());
            }
        }
        return 0;
    }

    private EndAccessResponse call(Session session, MutationOptions options) {
        try {
            return session.call(AccessServiceGrpc.getEndAccessMethod(), request, options);
        } catch (RegistryException e) {
            if (!e.code().retryable()) {
                throw e;
            }
            throw new RegistryException(e.detail().toBuilder()
                    .setHint("Repeat the command. While the primary region is down, revoke the tokens in each other"
                            + " region: omnirelay mesh access tokens delete ID --context FILE")
                    .build());
        }
    }

    private void print(EndAccessResponse response) {
        PrintStream out = mesh.streams().out();
        out.println((flags.dryRun ? "dry run, would revoke " : "revoked ") + describe(response));
        if (response.getAccessEnd().getBlocked()) {
            out.println((flags.dryRun ? "dry run, would block " : "blocked ") + request.getPrincipal()
                    + " until you run: omnirelay mesh access unblock " + ShellWord.quote(request.getPrincipal()));
        }
    }

    private String describe(EndAccessResponse response) {
        int certificates = response.getCertificatesRevoked();
        return BulkChange.count(response.getBindingsRevoked(), "binding")
                + (certificates == 0 ? "" : ", " + BulkChange.count(certificates, "certificate"))
                + " and " + BulkChange.count(response.getTokensRevoked(), "token") + " of " + request.getPrincipal();
    }

    private void awaitRegions(Session session, long sequence) {
        try {
            new Poller(mesh.streams(), Objects.requireNonNullElse(mesh.global().timeout(), REGIONS_TIMEOUT))
                    .await(() -> checkRegions(ReplicationStatuses.status(session), sequence));
        } catch (RegistryException e) {
            throw RegistryException.precondition(
                    "the access has ended in the primary region, but is not known to have ended in all others: "
                            + e.detail().getMessage(),
                    "Each region ends it when replication reaches it; check with: omnirelay mesh replication status."
                            + " Until then, revoke the tokens in a region that is cut off: omnirelay mesh access tokens"
                            + " delete ID --context FILE");
        }
    }

    private static Optional<Poller.UnmetCondition> checkRegions(GetReplicationStatusResponse status, long sequence) {
        String behind = status.getRegionsList().stream()
                .filter(region ->
                        !RegionStates.hasConsistentCopy(region.getState().getRole())
                                || region.getState().getPosition().getSequence() < sequence)
                .map(RegionStatus::getRegion)
                .collect(Collectors.joining(", "));
        return behind.isEmpty()
                ? Optional.empty()
                : Optional.of(new Poller.UnmetCondition("waiting for " + behind, "it has not reached " + behind));
    }
}
