package io.omnirelay.cli.mesh.kinds;

import com.google.protobuf.Message;
import com.google.protobuf.util.Durations;
import io.meshkit.domain.summaries.RecordSummaries;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.ClusterServiceGrpc;
import io.meshkit.v1.WatchClustersRequest;
import io.omnirelay.cli.input.OptionValues;
import java.util.Optional;
import java.util.function.Supplier;

/** Clusters: groups of peers in one region. */
final class ClusterDescriptor extends RecordDescriptor<Cluster> {

    ClusterDescriptor() {
        key("id", "ID", "The cluster's id.");

        verb("list", ClusterServiceGrpc::getListClustersMethod, "Lists clusters in order of id.");
        verb("get", ClusterServiceGrpc::getGetClusterMethod, "Shows one cluster.");
        confirmed(
                "delete",
                "delete",
                ClusterServiceGrpc::getDeleteClusterMethod,
                "Deletes a cluster that nothing depends on. Requires --ticket.");

        selector("Label selector: key=value, key!=value, key, !key, separated by commas.");
        filter("--state STATE", "states", "Filter by state: active, passive, draining, maintenance.")
                .commaSeparated();
        search("id");

        filter(field("--region REGION", "region").clearable());
        field(
                "--state STATE",
                "state",
                "State: active or passive on create; passive, draining or maintenance on update.");
        field("--priority N", "priority", "Priority, 0 to 1000; higher is preferred.")
                .as(Integer.class);
        field("--owner OWNER", "owners", "An owner responsible for the cluster. Repeatable.")
                .clearable()
                .commaSeparated()
                .appended();
        field("--dependency ID", "dependencies", "A cluster that this one depends on. Repeatable.")
                .clearable()
                .commaSeparated()
                .appended();
        field(
                        "--replication-endpoint TRANSPORT=HOST:PORT",
                        "replication_endpoints",
                        "Replication endpoint, for example grpc=10.0.0.7:443. Repeatable.")
                .pairsOf(String.class);
        field("--ready true|false", "ready", "Whether the cluster is ready to take over.")
                .as(Boolean.class);
        labels("Repeatable.");
        field(
                "--failover-mode MODE",
                "failover_policy.mode",
                "manual or automatic. Automatic failover also needs --unhealthy-for, and never applies to a region.");
        field(
                        "--failover-target ID",
                        "failover_policy.targets",
                        "A cluster that can take over, best first. Repeatable.")
                .clearable()
                .commaSeparated();
        field(
                "--unhealthy-for TIME",
                "failover_policy.unhealthy_for",
                "Fail over after this long without a healthy peer: 5s to 24h.");
        field(
                        "--failover-cooldown TIME",
                        "failover_policy.cooldown",
                        "How long the cluster does not fail over after taking part in a failover. Default: 10m.")
                .setBy(ClusterDescriptor::setCooldown);

        columns.name("ID", Cluster::getId)
                .state("STATE", c -> RecordSummaries.of(c).getState())
                .text("REGION", Cluster::getRegion)
                .number("PRIORITY", Cluster::getPriority)
                .text("READY", c -> c.getReady() ? "yes" : "no")
                .number("EPOCH", Cluster::getFailoverEpoch)
                .text("OWNERS", c -> String.join(",", c.getOwnersList()))
                .number("REVISION", c -> c.getMeta().getModRevision());
    }

    @Override
    public Optional<Supplier<Message>> watchRequest() {
        return Optional.of(() -> WatchClustersRequest.getDefaultInstance());
    }

    /** Unlike other durations, it may be 0. */
    private static void setCooldown(Cluster.Builder cluster, String text) {
        cluster.getFailoverPolicyBuilder()
                .setCooldown(Durations.fromMillis(
                        OptionValues.durationOrZero("--failover-cooldown", text).toMillis()));
    }
}
