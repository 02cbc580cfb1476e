package io.omnirelay.cli.mesh.clusters;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ChangeKind;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.ClusterMutationResponse;
import io.meshkit.v1.ClusterServiceGrpc;
import io.meshkit.v1.CreateClusterRequest;
import io.meshkit.v1.DemoteClusterRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.PromoteClusterRequest;
import io.meshkit.v1.PromoteRegionRequest;
import io.meshkit.v1.ReplicationEndpoint;
import io.meshkit.v1.UpdateClusterRequest;
import io.omnirelay.cli.adapters.RecordAdapters;
import io.omnirelay.cli.common.Masks;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.doctor.FailoverChecks;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.mesh.RecordFields;
import io.omnirelay.cli.mesh.Removals;
import io.omnirelay.cli.mesh.kinds.Manages;
import io.omnirelay.cli.mesh.kinds.RecordGroup;
import io.omnirelay.cli.ops.plan.RecordClient;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh clusters}: manages clusters, which are groups of the user's service instances (not the
 * registry's own servers). Service discovery sends traffic to active clusters.
 *
 * <p>{@code promote} also accepts the name of a region, a replica of the registry at another site, and then fails over
 * to it. {@code failback} reverses such a failover.
 */
@Manages(RecordGroup.CLUSTERS)
@Command(name = "clusters", description = "Manages the clusters of the mesh.", addMethodSubcommands = false)
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
public final class ClustersCommand {
    private static final String ID_HELP = "The cluster's id.";

    @ParentCommand
    MeshCommand mesh;

    /** The options of promote and demote. The failover epoch is a counter that grows with each promotion. */
    static final class FailoverFlags {
        @Option(names = "--emergency", description = "Record the change as an unplanned emergency.")
        boolean emergency;

        @Option(
                names = "--expected-epoch",
                paramLabel = "N",
                description = "Fail unless this is the mesh's current failover epoch.")
        long expectedEpoch;

        ChangeKind kind() {
            return emergency ? ChangeKind.CHANGE_KIND_EMERGENCY : ChangeKind.CHANGE_KIND_PLANNED;
        }
    }

    @Command(description = "Creates a cluster. Requires --region, --owner and --ticket.")
    int create(
            @Parameters(paramLabel = "ID", description = ID_HELP) String id,
            @Mixin RecordFields fields,
            @Mixin MutationFlags flags) {
        CreateClusterRequest.Builder request = CreateClusterRequest.newBuilder()
                .setCluster(fields.setIn(Cluster.newBuilder()).setId(id).build());

        return write(
                ClusterServiceGrpc.getCreateClusterMethod(), request.build(), request.getCluster(), flags.options());
    }

    @Command(
            description =
                    "Changes the specified fields of a cluster, and keeps the others. Labels and endpoints are merged."
                            + " Requires --ticket.")
    int update(
            @Parameters(paramLabel = "ID", description = ID_HELP) String id,
            @Mixin RecordFields fields,
            @Mixin Removals removals,
            @Mixin MutationFlags flags) {
        Cluster cluster = fields.setIn(Cluster.newBuilder()).setId(id).build();
        UpdateClusterRequest.Builder request = UpdateClusterRequest.newBuilder().setCluster(cluster);
        Masks mask = fields.updateMask(cluster).merge(removals.labelPaths());

        MutationOptions options = flags.options();
        if (removals.changesEndpoints(cluster.getReplicationEndpointsList())) {
            try (Session session = mesh.session()) {
                Cluster current = (Cluster) new RecordClient(session).fetch(RecordAdapters.CLUSTER, cluster);
                request.getClusterBuilder()
                        .clearReplicationEndpoints()
                        .addAllReplicationEndpoints(removals.mergeEndpoints(
                                current.getReplicationEndpointsList(),
                                cluster.getReplicationEndpointsList(),
                                ReplicationEndpoint::getTransport));
                mask.add("replication_endpoints");
                options = flags.optionsIfUnchanged(current.getMeta());
            }
        }
        mask.build().ifPresent(request::setUpdateMask);
        request.addAllMergePaths(mask.mergePaths());
        return write(ClusterServiceGrpc.getUpdateClusterMethod(), request.build(), request.getCluster(), options);
    }

    /** Sends the request. If it sets a failover policy, also prints what would keep that policy from working. */
    private <Q extends Message> int write(
            MethodDescriptor<Q, ClusterMutationResponse> method,
            Q request,
            Cluster givenFields,
            MutationOptions options) {
        try (Session session = mesh.session()) {
            ClusterMutationResponse response = session.call(method, request, options);
            mesh.printMutation(method, response);
            if (givenFields.hasFailoverPolicy()
                    && FailoverChecks.hasAutomaticMode(response.getCluster())
                    && !response.getResult().getDryRun()) {
                FailoverChecks.note(session, Set.of(givenFields.getId()), mesh.streams()::note);
            }
        }
        return 0;
    }

    @Command(
            description = "Promotes a cluster to active, or a region to primary. Requires --reason and --ticket.",
            footer = {
                "",
                "For a region this is a failover; --dry-run shows its checks. If that failover is already in progress,"
                        + " the command waits for it."
            },
            exitCodeListHeading = "%nExit codes of a failover:%n",
            exitCodeList = {
                "0:The region is the primary; for a dry run, it can be promoted.",
                "6:The failover was refused or aborted.",
                "9:No answer; the failover has not started.",
                "10:The outcome is not known yet."
            })
    int promote(
            @Parameters(paramLabel = "ID", description = ID_HELP) String id,
            @Mixin FailoverFlags failover,
            @Option(
                            names = "--force",
                            description = "Promote a region without contacting the primary. Changes that were not"
                                    + " replicated are lost.")
                    boolean force,
            @Option(
                            names = "--from",
                            paramLabel = "CLUSTER",
                            split = ",",
                            description = "Demote these clusters in the same step, so that their calls move to the"
                                    + " promoted cluster.")
                    @Nullable
                    List<String> demotedIds,
            @Mixin RegionPromotion.PlannedFlags planned,
            @Mixin MutationFlags flags) {
        PromoteRegionRequest request = planned.request()
                .setRegion(id)
                .setForce(force)
                .setExpectedFailoverEpoch(failover.expectedEpoch)
                .build();
        try (RegionSessions sessions = new RegionSessions(mesh)) {
            boolean isPlannedFailover = !force && sessions.isRegion(id);
            if (request.hasPauseMax() && !isPlannedFailover) {
                throw RegistryException.invalid(
                        "--pause-max applies only to a planned failover to a region",
                        "Remove the option if you promote a cluster or use --force. Otherwise, check the region's"
                                + " name.");
            }
            if (demotedIds != null && (isPlannedFailover || force)) {
                throw RegistryException.invalid(
                        "--from applies only to the promotion of a cluster, not of a region", "Remove the option.");
            }
            if (isPlannedFailover && failover.emergency) {
                throw RegistryException.invalid(
                        "--emergency applies only to clusters, but " + id + " is a region",
                        "Remove the option for a failover without data loss; if the primary is down, use --force.");
            }
            if (isPlannedFailover || force) {
                RegionPromotion promotion = new RegionPromotion(mesh, sessions, flags);
                return force ? promotion.runForced(request) : promotion.runPlanned(request);
            }
            new ClusterPromotion(mesh, sessions.primary(), flags)
                    .run(
                            PromoteClusterRequest.newBuilder()
                                    .setId(id)
                                    .setChangeKind(failover.kind())
                                    .setExpectedFailoverEpoch(failover.expectedEpoch)
                                    .build(),
                            Texts.orEmpty(demotedIds).stream().distinct().toList());
        }
        return 0;
    }

    @Command(
            description =
                    "Fails back to the former primary region with a planned failover. Requires --reason and --ticket.",
            footer = {
                "",
                "A failback reverses the last failover, even if that was a failback. In scripts, use promote"
                        + " REGION instead."
            })
    int failback(@Mixin RegionPromotion.PlannedFlags planned, @Mixin MutationFlags flags) {
        try (RegionSessions sessions = new RegionSessions(mesh)) {
            RegionPromotion promotion = new RegionPromotion(mesh, sessions, flags);
            return promotion.runPlanned(
                    planned.request().setRegion(promotion.formerPrimary()).build());
        }
    }

    @Command(description = "Demotes an active cluster to passive. Requires --reason and --ticket.")
    int demote(
            @Parameters(paramLabel = "ID", description = ID_HELP) String id,
            @Mixin FailoverFlags failover,
            @Mixin MutationFlags flags) {
        return mesh.mutate(
                ClusterServiceGrpc.getDemoteClusterMethod(),
                DemoteClusterRequest.newBuilder()
                        .setId(id)
                        .setChangeKind(failover.kind())
                        .setExpectedFailoverEpoch(failover.expectedEpoch)
                        .build(),
                flags,
                "demote",
                id);
    }
}
