package io.omnirelay.cli.mesh.leases;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.GetLeaseSummaryRequest;
import io.meshkit.v1.KeepAliveRequest;
import io.meshkit.v1.KeepAliveResponse;
import io.meshkit.v1.LeaseServiceGrpc;
import io.meshkit.v1.LeaseState;
import io.meshkit.v1.ListLeasesRequest;
import io.meshkit.v1.ReleaseExpiryGuardRequest;
import io.meshkit.v1.ReleaseExpiryGuardResponse;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.mesh.BulkChange;
import io.omnirelay.cli.mesh.MeshCommand;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh leases}: inspects and renews the leases of peers (service instances) and elected leaders. It
 * can also release the mass-expiry guard, which delays expiry around an outage of the registry.
 */
@Command(
        name = "leases",
        description = "Shows the leases of peers and leaders, as tracked by the quorum's leader.",
        addMethodSubcommands = false)
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
@IgnoredOptions("--consistency")
public final class LeasesCommand {

    @ParentCommand
    MeshCommand mesh;

    @Command(description = "Counts the leases, and shows whether the mass-expiry guard is holding back expiries.")
    int status() {
        return mesh.show(
                LeaseServiceGrpc.getGetLeaseSummaryMethod(),
                GetLeaseSummaryRequest.getDefaultInstance(),
                response -> response);
    }

    @Command(description = "Shows the remaining time of leases, without renewing them.")
    int get(
            @Parameters(
                            paramLabel = "LEASE",
                            arity = "1..*",
                            description = "Lease ids, as shown for peers and leaders.")
                    List<Long> ids) {
        return mesh.show(
                LeaseServiceGrpc.getListLeasesMethod(),
                ListLeasesRequest.newBuilder().addAllIds(ids).build(),
                response -> response);
    }

    @Command(description = "Sends one keep-alive, which extends a lease to its full TTL.")
    int renew(@Parameters(paramLabel = "LEASE", description = "The lease's id.") long leaseId) {
        return keepAlive(mesh, leaseId);
    }

    static int keepAlive(MeshCommand mesh, long leaseId) {
        return mesh.show(
                LeaseServiceGrpc.getKeepAliveMethod(),
                KeepAliveRequest.newBuilder().addIds(leaseId).build(),
                response -> requireAlive(leaseId, response));
    }

    private static Message requireAlive(long leaseId, KeepAliveResponse response) {
        if (response.getLeasesCount() > 0 && response.getLeases(0).getState() == LeaseState.LEASE_STATE_ENDED) {
            throw RegistryException.of(
                    ErrorCode.LEASE_EXPIRED,
                    "lease " + leaseId + " has expired or was revoked",
                    "To get a new lease, register the peer again, or campaign for the leadership again.");
        }
        return response.getLeasesCount() > 0 ? response.getLeases(0) : response;
    }

    @Command(
            name = "release-guard",
            description =
                    "Lets the leases that the mass-expiry guard holds back expire. Peers that send a keep-alive first"
                            + " keep their leases.",
            footer = {"", BulkChange.IDEMPOTENT_HELP})
    int releaseGuard(
            @Option(
                            names = "--reason",
                            required = true,
                            paramLabel = "TEXT",
                            description = "Reason for the change, recorded in the audit history.")
                    String reason,
            @Option(names = "--dry-run", description = "Only count the leases that are held back.") boolean dryRun) {
        BulkChange.countAndAnnounce(
                mesh,
                session -> BulkChange.count(
                        session.call(
                                        LeaseServiceGrpc.getGetLeaseSummaryMethod(),
                                        GetLeaseSummaryRequest.getDefaultInstance())
                                .getHeld(),
                        "overdue lease"));
        if (dryRun) {
            mesh.textOut().println("dry run, would release the guard");
            return 0;
        }
        try (Session session = mesh.session()) {
            ReleaseExpiryGuardResponse response = session.call(
                    LeaseServiceGrpc.getReleaseExpiryGuardMethod(),
                    ReleaseExpiryGuardRequest.newBuilder().setReason(reason).build());
            mesh.print(response, () -> mesh.printDetails(response));
            BulkChange.noteIfNone(response.getReleased(), "overdue leases", mesh.streams());
        }
        return 0;
    }
}
