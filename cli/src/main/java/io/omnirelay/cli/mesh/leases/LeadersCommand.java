package io.omnirelay.cli.mesh.leases;

import io.meshkit.v1.CampaignRequest;
import io.meshkit.v1.GetLeadershipRequest;
import io.meshkit.v1.GetLeadershipResponse;
import io.meshkit.v1.LeadershipServiceGrpc;
import io.meshkit.v1.ResignRequest;
import io.meshkit.v1.WatchLeadershipsRequest;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.mesh.kinds.Manages;
import io.omnirelay.cli.mesh.kinds.RecordGroup;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh leaders}: inspects and takes part in leader elections among the user's own processes, like
 * {@code etcdctl elect}. A <em>scope</em> is the name of one election. This is unrelated to the registry's Raft leader.
 */
@Manages(RecordGroup.LEADERS)
@Command(
        name = "leaders",
        description = "Manages leader elections among your own processes.",
        addMethodSubcommands = false)
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
public final class LeadersCommand {
    private static final String SCOPE_HELP = "The leadership scope.";

    @ParentCommand
    MeshCommand mesh;

    @Command(
            name = "get",
            aliases = "status",
            description = "Shows one scope: its leader, its fencing token and the waiting candidates.")
    int status(
            @Parameters(paramLabel = "SCOPE", description = SCOPE_HELP) String scope,
            @Option(
                            names = {"-w", "--watch"},
                            description = "Show the scope again after every change, until Ctrl-C.")
                    boolean watch) {
        if (watch) {
            return mesh.watch(
                    WatchLeadershipsRequest.newBuilder().setScope(scope).build(), RecordGroup.LEADERS);
        }
        return mesh.show(
                LeadershipServiceGrpc.getGetLeadershipMethod(),
                GetLeadershipRequest.newBuilder().setScope(scope).build(),
                GetLeadershipResponse::getLeadership);
    }

    @Command(
            description = {
                "Campaigns for a scope.",
                "The response includes a lease. Keep it alive with renew, or the leadership is lost when the"
                        + " lease expires."
            })
    int campaign(
            @Parameters(paramLabel = "SCOPE", description = SCOPE_HELP) String scope,
            @Option(names = "--candidate", required = true, paramLabel = "ID", description = "The candidate's id.")
                    String candidate,
            @Option(
                            names = "--ttl",
                            paramLabel = "DURATION",
                            defaultValue = "60s",
                            description = "TTL of the lease: 1s to 24h. Default: 60s.")
                    String ttl,
            @Option(
                            names = "--kind",
                            paramLabel = "KIND",
                            description = "For a new scope: what kind of leadership it is.")
                    @Nullable
                    String kind,
            @Option(names = "--label", paramLabel = "KEY=VALUE", description = "Labels of the leader.") @Nullable
                    Map<String, String> labels,
            @Option(names = "--queue", description = "Wait in the queue if the scope has another leader.")
                    boolean queue,
            @Mixin MutationFlags flags) {
        return mesh.mutate(
                LeadershipServiceGrpc.getCampaignMethod(),
                CampaignRequest.newBuilder()
                        .setScope(scope)
                        .setCandidateId(candidate)
                        .setTtl(Texts.duration("--ttl", ttl))
                        .setKind(Texts.orEmpty(kind))
                        .putAllLabels(labels == null ? Map.of() : labels)
                        .setQueue(queue)
                        .build(),
                flags);
    }

    @IgnoredOptions("--consistency")
    @Command(description = "Sends one keep-alive for the lease of a leader, a waiting candidate or a peer.")
    int renew(@Parameters(paramLabel = "LEASE", description = "The lease's id.") long lease) {
        return LeasesCommand.keepAlive(mesh, lease);
    }

    @Command(
            description = "Resigns the leadership of a scope, or leaves its queue.",
            footer = {
                "",
                "For another process, this is a forced release: the next candidate is elected at once, although",
                "that process may go on acting as the leader for up to its TTL. Only fencing tokens stop it."
            })
    int resign(
            @Parameters(paramLabel = "SCOPE", description = SCOPE_HELP) String scope,
            @Option(
                            names = "--candidate",
                            required = true,
                            paramLabel = "ID",
                            description = "The id of the candidate that resigns.")
                    String candidate,
            @Option(
                            names = "--lease",
                            paramLabel = "ID",
                            description = "The candidate's lease. Required if several candidates have the id.")
                    long lease,
            @Mixin MutationFlags flags) {
        flags.confirm("resign", scope, mesh.streams());
        return mesh.mutate(
                LeadershipServiceGrpc.getResignMethod(),
                ResignRequest.newBuilder()
                        .setScope(scope)
                        .setCandidateId(candidate)
                        .setLeaseId(lease)
                        .build(),
                flags,
                response -> {
                    // With --lease, the registry cannot tell an operator from the holder.
                    if (response.getForced()
                            || (lease != 0 && response.getResult().getChanged())) {
                        mesh.streams()
                                .err()
                                .println("If " + candidate
                                        + " was leading and is still running, this is a forced release: it may"
                                        + " go on acting as the leader for up to its TTL.");
                    }
                });
    }
}
