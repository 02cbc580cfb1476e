package io.omnirelay.cli.mesh.clusters;

import io.meshkit.v1.Cluster;
import io.meshkit.v1.ClusterState;
import io.meshkit.v1.ReplicationEndpoint;
import io.omnirelay.cli.common.Masks;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.Streams;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options of {@code mesh clusters create} and {@code update}. A cluster is a group of the user's service instances,
 * not the registry's own servers. An update changes only the fields that are given.
 */
final class ClusterFields {
    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "Read the fields from a YAML or JSON file; - for standard input.")
    @Nullable
    String file;

    @Option(names = "--region", paramLabel = "REGION")
    @Nullable
    String region;

    @Option(
            names = "--state",
            paramLabel = "STATE",
            description = "State: active or passive on create; passive, draining or maintenance on update.")
    @Nullable
    String state;

    @Option(names = "--priority", paramLabel = "N", description = "Priority, 0 to 1000; higher is preferred.")
    @Nullable
    Integer priority;

    @Option(
            names = "--owner",
            paramLabel = "OWNER",
            split = ",",
            description = "An owner responsible for the cluster. Repeatable.")
    @Nullable
    List<String> owners;

    @Option(
            names = "--dependency",
            paramLabel = "ID",
            split = ",",
            description = "A cluster that this one depends on. Repeatable.")
    @Nullable
    List<String> dependencies;

    @Option(
            names = "--replication-endpoint",
            paramLabel = "TRANSPORT=HOST:PORT",
            description = "Replication endpoint, for example grpc=10.0.0.7:443. Repeatable.")
    @Nullable
    Map<String, String> endpoints;

    @Option(
            names = "--ready",
            paramLabel = "true|false",
            arity = "1",
            description = "Whether the cluster is ready to take over.")
    @Nullable
    Boolean ready;

    @Option(names = "--label", paramLabel = "KEY=VALUE", description = "Repeatable.")
    @Nullable
    Map<String, String> labels;

    /** Builds the cluster from {@code --file}, if given, with the other options applied on top. */
    Cluster toCluster(String id, Streams streams) {
        Cluster.Builder cluster = Cluster.newBuilder();
        Texts.merge(file, cluster, streams);
        cluster.setId(id);
        if (region != null) {
            cluster.setRegion(region);
        }
        if (state != null) {
            cluster.setStateValue(
                    Names.parse(ClusterState.getDescriptor(), state).getNumber());
        }
        if (priority != null) {
            cluster.setPriority(priority);
        }
        cluster.addAllOwners(Texts.orEmpty(owners));
        cluster.addAllDependencies(Texts.orEmpty(dependencies));
        if (endpoints != null) {
            endpoints.forEach((transport, address) -> cluster.addReplicationEndpoints(
                    ReplicationEndpoint.newBuilder().setTransport(transport).setAddress(address)));
        }
        if (ready != null) {
            cluster.setReady(ready);
        }
        if (labels != null) {
            cluster.getMetaBuilder().putAllLabels(labels);
        }
        return cluster.build();
    }

    /** Returns the update mask of the fields that were given, including those given as empty. */
    Masks updateMask(Cluster cluster) {
        // The mask has the fields that are set in the cluster, plus each option below that is not null.
        Masks mask = new Masks(cluster);
        mask.add("region", region).add("state", state).add("priority", priority).add("owners", owners);
        return mask.add("dependencies", dependencies).add("ready", ready);
    }
}
