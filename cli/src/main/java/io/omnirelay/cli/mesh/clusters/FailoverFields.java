package io.omnirelay.cli.mesh.clusters;

import com.google.protobuf.util.Durations;
import io.meshkit.v1.Cluster;
import io.meshkit.v1.FailoverMode;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.output.Names;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for a cluster's failover policy. An update keeps the parts of the policy that are not given. */
final class FailoverFields {
    @Option(
            names = "--failover-mode",
            paramLabel = "MODE",
            description =
                    "manual or automatic. Automatic failover also needs --unhealthy-for, and never applies to a region.")
    @Nullable
    String mode;

    @Option(
            names = "--failover-target",
            paramLabel = "ID",
            split = ",",
            description = "A cluster that can take over, best first. Repeatable.")
    @Nullable
    List<String> targets;

    @Option(
            names = "--unhealthy-for",
            paramLabel = "TIME",
            description = "Fail over after this long without a healthy peer: 5s to 24h.")
    @Nullable
    String unhealthyFor;

    @Option(
            names = "--failover-cooldown",
            paramLabel = "TIME",
            description = "How long the cluster does not fail over after taking part in a failover. Default: 10m.")
    @Nullable
    String cooldown;

    /** Sets the given options in the cluster, and returns their merge paths. */
    List<String> applyTo(Cluster.Builder cluster) {
        List<String> paths = new ArrayList<>();
        if (mode != null) {
            cluster.getFailoverPolicyBuilder()
                    .setModeValue(
                            Names.parse(FailoverMode.getDescriptor(), mode).getNumber());
            paths.add("failover_policy.mode");
        }
        if (targets != null) {
            cluster.getFailoverPolicyBuilder().clearTargets().addAllTargets(targets);
            paths.add("failover_policy.targets");
        }
        if (unhealthyFor != null) {
            cluster.getFailoverPolicyBuilder().setUnhealthyFor(Texts.duration("--unhealthy-for", unhealthyFor));
            paths.add("failover_policy.unhealthy_for");
        }
        if (cooldown != null) {
            cluster.getFailoverPolicyBuilder()
                    .setCooldown(Durations.fromMillis(OptionValues.durationOrZero("--failover-cooldown", cooldown)
                            .toMillis()));
            paths.add("failover_policy.cooldown");
        }
        return paths;
    }
}
