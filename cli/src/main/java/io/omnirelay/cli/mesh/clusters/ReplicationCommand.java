package io.omnirelay.cli.mesh.clusters;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.FenceWritesRequest;
import io.meshkit.v1.GetReplicationStatusResponse;
import io.meshkit.v1.LeaveReplicationRequest;
import io.meshkit.v1.MutationResult;
import io.meshkit.v1.RegionComparison;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.RegionStatus;
import io.meshkit.v1.RemoveRegionRequest;
import io.meshkit.v1.ReplicationMutationResponse;
import io.meshkit.v1.ReplicationScope;
import io.meshkit.v1.ReplicationServiceGrpc;
import io.meshkit.v1.ShareCredentialsRequest;
import io.meshkit.v1.UnfenceWritesRequest;
import io.meshkit.v1.VerifyReplicationResponse;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.mesh.BulkChange;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.mesh.RevocationReach;
import io.omnirelay.cli.ops.regions.LostChanges;
import io.omnirelay.cli.ops.regions.RegionJoining;
import io.omnirelay.cli.ops.regions.ReplicationStatuses;
import io.omnirelay.cli.ops.regions.ReplicationTexts;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Prose;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh replication}: sets up and inspects replication between regions. A region is one registry
 * cluster (quorum); the primary region accepts writes, and the followers copy them asynchronously. After a forced
 * failover, the former primary is <em>invalidated</em>, and its unreplicated writes are its <em>lost changes</em>. The
 * <em>home</em> session connects to the quorum that the user's client.yaml names.
 */
@Command(
        name = "replication",
        description = "Manages regions: quorums that replicate the same records and can fail over to each other.",
        footer = {"", "To fail over: omnirelay mesh clusters promote REGION --reason TEXT --ticket TICKET"},
        addMethodSubcommands = false)
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
public final class ReplicationCommand {
    private static final String REGION_HELP = "The region's name.";
    private static final Duration FIRST_CONTACT_TIMEOUT = Duration.ofSeconds(5);

    @ParentCommand
    MeshCommand mesh;

    @Command(
            description = "Starts replication, with this quorum as the primary region.",
            footer = {"", "Other regions will reach it at the addresses of its client.yaml."})
    int start(
            @Parameters(paramLabel = "REGION", description = REGION_HELP) String region,
            @Option(
                            names = "--kind",
                            paramLabel = "KIND",
                            split = ",",
                            description = "Replicate only these kinds: peer, shard, config, leadership, binding,"
                                    + " action_policy, issuing_policy.")
                    @Nullable
                    List<String> kinds,
            @Option(
                            names = "--namespace",
                            paramLabel = "NAMESPACE",
                            split = ",",
                            description = "Replicate shards only in these namespaces.")
                    @Nullable
                    List<String> namespaces,
            @Mixin MutationFlags flags) {
        ReplicationScope scope = ReplicationScope.newBuilder()
                .addAllKinds(Texts.orEmpty(kinds))
                .addAllNamespaces(Texts.orEmpty(namespaces))
                .build();
        try (RegionSessions sessions = new RegionSessions(mesh)) {
            ReplicationMutationResponse startResponse =
                    new RegionJoining(sessions.home(), mesh.streams()).start(region, scope, flags.options());
            return printResponse(
                    mesh,
                    startResponse,
                    ReplicationTexts.summary(startResponse.getReplication())
                            + " Next:\nomnirelay mesh replication add REGION --from-context FILE");
        }
    }

    @Command(
            description = "Adds another quorum as a follower region, and waits until it follows the primary.",
            footer = {
                "",
                "Repeat the command to finish after an interruption, or when the region's addresses have changed. It"
                        + " fails if the two quorums cannot reach each other for 5s, or for --timeout."
            })
    int add(
            @Parameters(paramLabel = "REGION", description = REGION_HELP) String region,
            @Option(
                            names = "--from-context",
                            paramLabel = "FILE|DIR",
                            required = true,
                            description =
                                    "An administrator's client.yaml for that quorum. Other regions will reach it at the"
                                            + " addresses in this file.")
                    Path context,
            @Option(
                            names = "--replace",
                            description = "Add the quorum even if it has records; they are replaced by the primary's.")
                    boolean replace,
            @Mixin MutationFlags flags) {
        try (RegionSessions sessions = new RegionSessions(mesh);
                Session newRegionSession = Session.ofOneRegion(mesh.global(), mesh.streams(), context)
                        .requiringSupportedQuorum()) {
            RegionJoining regionSetup = new RegionJoining(sessions.primary(), mesh.streams());
            if (replace) {
                flags.confirm("overwrite", region, mesh.streams());
            }
            ReplicationMutationResponse addResponse =
                    regionSetup.add(region, newRegionSession, replace, flags.options());
            if (!flags.changesNothing()) {
                regionSetup.awaitContact(
                        region,
                        newRegionSession,
                        mesh.global().settings(FIRST_CONTACT_TIMEOUT).deadline());
            }
            return printResponse(
                    mesh,
                    addResponse,
                    region + " is in contact; " + ReplicationTexts.summary(addResponse.getReplication()));
        }
    }

    @Command(description = "Stops replicating to a region. It stays read-only until it leaves.")
    int remove(
            @Parameters(paramLabel = "REGION", description = REGION_HELP) String region, @Mixin MutationFlags flags) {
        try (RegionSessions sessions = new RegionSessions(mesh)) {
            Session primary = sessions.primary();
            new RevocationReach(primary, mesh.streams()).warnOfSeparation(region);
            flags.confirm("remove", region, mesh.streams());
            return printResponse(
                    mesh,
                    primary.call(
                            ReplicationServiceGrpc.getRemoveRegionMethod(),
                            RemoveRegionRequest.newBuilder().setRegion(region).build(),
                            flags.options()),
                    region
                            + " no longer receives changes. To use it as a standalone quorum:\nomnirelay mesh"
                            + " replication"
                            + " leave --context FILE");
        }
    }

    @Command(
            description = "Detaches this quorum from replication: it keeps its records and accepts all writes."
                    + " The primary must leave last.",
            footer = {"", BulkChange.IDEMPOTENT_HELP})
    int leave(@Mixin MutationFlags flags) {
        try (RegionSessions sessions = new RegionSessions(mesh)) {
            Session home = sessions.home();
            String region =
                    ReplicationStatuses.list(home, home.settings().deadline()).getRegion();
            if (!region.isEmpty()) {
                new RevocationReach(home, mesh.streams()).warnOfSeparation(region);
                flags.confirm("detach", region, mesh.streams());
            } else {
                mesh.streams().note("found no replication to leave");
            }
            return printResponse(
                    mesh,
                    home.call(
                            ReplicationServiceGrpc.getLeaveReplicationMethod(),
                            LeaveReplicationRequest.getDefaultInstance(),
                            flags.options()),
                    "This quorum takes part in no replication.");
        }
    }

    @Command(description = "Blocks client writes on the primary. Reads and leases keep working.")
    int fence(@Mixin MutationFlags flags) {
        flags.confirm("fence", "mesh", mesh.streams());
        return mutateAtPrimary(
                ReplicationServiceGrpc.getFenceWritesMethod(),
                FenceWritesRequest.getDefaultInstance(),
                flags,
                "Writes are refused until you run: omnirelay mesh replication unfence");
    }

    @Command(description = "Allows client writes on the primary again.")
    int unfence(@Mixin MutationFlags flags) {
        return mutateAtPrimary(
                ReplicationServiceGrpc.getUnfenceWritesMethod(),
                UnfenceWritesRequest.getDefaultInstance(),
                flags,
                "The primary accepts writes.");
    }

    @Command(
            name = "share-credentials",
            description = "Shares tokens and workload certificates with all regions, so that they survive a failover.",
            footer = {"", "A revocation in any region then applies to all regions."})
    int shareCredentials(
            @Option(names = "--off", description = "Accept each credential only in the region that issued it.")
                    boolean off,
            @Mixin MutationFlags flags) {
        if (off) {
            try (Session home = mesh.sessionOfOneRegion()) {
                new RevocationReach(home, mesh.streams()).warnOfUnsharing();
            }
            flags.confirm("unshare", "credentials", mesh.streams());
        }
        return mutateAtPrimary(
                ReplicationServiceGrpc.getShareCredentialsMethod(),
                ShareCredentialsRequest.newBuilder().setOff(off).build(),
                flags,
                off
                        ? "Tokens and workload certificates are valid only in the region that issued them."
                        : "Tokens and workload certificates are shared. The regions copy them within seconds.");
    }

    @Command(
            description = "Shows each region's role and replication lag.",
            exitCodeListHeading = "%nExit codes:%n",
            exitCodeList = {
                "0:All regions answer, and follow the primary.",
                "1:There are warnings.",
                "6:This quorum takes part in no replication.",
                "9:This quorum does not answer."
            })
    @IgnoredOptions("--consistency")
    int status(
            @Option(
                            names = {"-w", "--watch"},
                            description = "Poll every second, until Ctrl-C; with --json, print one line per change.")
                    boolean watch)
            throws InterruptedException {
        try (RegionSessions sessions = new RegionSessions(mesh)) {
            if (watch) {
                ReplicationWatch.run(sessions, mesh.global().format(), mesh.streams());
                return 0;
            }
            GetReplicationStatusResponse status = requireReplicationStatus(sessions.firstReachable());
            mesh.print(status, () -> ReplicationTexts.printStatus(status, mesh.streams()));
            return ReplicationStatuses.warnings(status).isEmpty() ? 0 : 1;
        }
    }

    /** Returns the replication status, and throws if the quorum is not part of any replication. */
    static GetReplicationStatusResponse requireReplicationStatus(Session session) {
        GetReplicationStatusResponse status = ReplicationStatuses.status(session);
        // getOwn() is the state of the region that responded.
        if (status.getOwn().getRegion().isEmpty()) {
            throw ReplicationStatuses.notReplicated();
        }
        return status;
    }

    @Command(
            description = "Compares this region's records with each other region's, and lists the differences.",
            exitCodeListHeading = "%nExit codes:%n",
            exitCodeList = {
                "0:All regions have the same records.",
                "1:Records differ.",
                "9:A region could not be compared."
            })
    @IgnoredOptions("--consistency")
    int verify() {
        try (RegionSessions sessions = new RegionSessions(mesh)) {
            VerifyReplicationResponse response =
                    sessions.home().client().replication().verify();
            List<RegionComparison> comparisons = response.getComparisonsList();
            mesh.print(response, () -> ReplicationTexts.printComparisons(comparisons, mesh.streams()));
            if (comparisons.stream()
                    // A non-empty problem means that the region could not be compared, not that it differs.
                    .anyMatch(entry -> !entry.getEqual() && entry.getProblem().isEmpty())) {
                return 1;
            }
            return comparisons.stream().allMatch(RegionComparison::getEqual) ? 0 : ErrorCode.NO_QUORUM.exitCode();
        }
    }

    @Command(
            description = "Lists a region's changes that were lost in a forced failover. JSON and YAML output include"
                    + " the records.")
    int lost(
            @Parameters(
                            paramLabel = "REGION",
                            arity = "0..1",
                            description = "The region. Default: the invalidated region, otherwise this one.")
                    @Nullable
                    String region) {
        try (RegionSessions sessions = new RegionSessions(mesh)) {
            LostChanges lostChanges =
                    new LostChanges(region == null ? invalidatedRegionSession(sessions) : sessions.forRegion(region));
            if (mesh.global().format() == Format.TABLE) {
                lostChanges.print(mesh.streams());
            } else {
                mesh.printListDocument(
                        ReplicationServiceGrpc.getListLostChangesMethod(),
                        lostChanges.entries(),
                        mesh.global().format());
            }
        }
        return 0;
    }

    /**
     * Returns a session with the region that may have lost changes: one that is invalidated, or unreachable and so of
     * unknown role. Prefers the home region, and falls back to it if there is no candidate.
     */
    private static Session invalidatedRegionSession(RegionSessions sessions) {
        GetReplicationStatusResponse status = ReplicationStatuses.status(sessions.home());
        List<String> candidates = status.getRegionsList().stream()
                .filter(entry ->
                        !entry.getReachable() || entry.getState().getRole() == RegionRole.REGION_ROLE_INVALIDATED)
                .map(RegionStatus::getRegion)
                .toList();
        if (candidates.isEmpty() || candidates.contains(status.getOwn().getRegion())) {
            return sessions.home();
        }
        if (candidates.size() > 1) {
            throw RegistryException.invalid(
                    "REGION is required, because several regions are unreachable or invalidated: "
                            + String.join(" and ", candidates),
                    "Check each for lost writes with: omnirelay mesh replication lost REGION");
        }
        return sessions.forRegion(candidates.getFirst());
    }

    @Command(
            description =
                    "Rejoins a region as a follower after a forced failover. First saves its lost changes to a file.",
            footer = {"", "On a follower, copies all records again, which repairs the differences that verify found."})
    int rejoin(
            @Parameters(paramLabel = "REGION", description = REGION_HELP) String region,
            @Mixin RegionRejoin rejoin,
            @Mixin MutationFlags flags) {
        try (RegionSessions sessions = new RegionSessions(mesh)) {
            return printResponse(
                    mesh,
                    rejoin.run(mesh, sessions.forRegion(region), flags),
                    region + " follows again. To promote it to primary:\nomnirelay mesh clusters promote " + region
                            + " --reason TEXT --ticket TICKET");
        }
    }

    private <Q extends Message> int mutateAtPrimary(
            MethodDescriptor<Q, ReplicationMutationResponse> method,
            Q request,
            MutationFlags flags,
            String successMessage) {
        try (RegionSessions sessions = new RegionSessions(mesh)) {
            return printResponse(mesh, sessions.primary().call(method, request, flags.options()), successMessage);
        }
    }

    /**
     * Prints the response.
     *
     * @param successMessage describes the new state; not printed for a dry run or an approval request
     */
    static int printResponse(MeshCommand mesh, ReplicationMutationResponse response, String successMessage) {
        MutationResult result = response.getResult();
        mesh.print(response, () -> {
            if (result.getDryRun() || !result.getApprovalId().isEmpty()) {
                mesh.textOut().println("replication: " + MeshCommand.outcome("changed", result));
                MeshCommand.printRequirements(result, mesh.streams());
            } else {
                Prose.wrap(successMessage, "", mesh.textOut());
            }
        });
        return 0;
    }
}
