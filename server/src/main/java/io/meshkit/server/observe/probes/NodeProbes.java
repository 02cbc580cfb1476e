package io.meshkit.server.observe.probes;

import com.google.protobuf.util.Durations;
import io.meshkit.api.Canary;
import io.meshkit.api.RegistryException;
import io.meshkit.api.RequestIds;
import io.meshkit.domain.Commands;
import io.meshkit.domain.config.ConfigKind;
import io.meshkit.domain.replication.RegionStates;
import io.meshkit.probes.CertificateExpiryProbe;
import io.meshkit.probes.Probe;
import io.meshkit.probes.ProbeKinds;
import io.meshkit.probes.ProbeParams;
import io.meshkit.raft.Replica;
import io.meshkit.server.quorum.disk.DiskGate;
import io.meshkit.server.quorum.proposals.LeaderProposals;
import io.meshkit.server.quorum.proposals.ReadBarrier;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.config.ConfigException;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.v1.CertificateInUse;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.ProbeFile;
import io.meshkit.v1.ProbeSpec;
import io.meshkit.v1.RegionRow;
import io.meshkit.v1.WriteCanaryRequest;
import io.omnirelay.transport.internal.TextFiles;
import io.omnirelay.transport.internal.formats.JsonWriter;
import io.omnirelay.transport.internal.formats.TextLimits.ExceededException;
import io.omnirelay.transport.internal.formats.YamlErrors;
import io.omnirelay.transport.internal.formats.YamlReader;
import io.omnirelay.transport.json.ProtoJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.yaml.snakeyaml.error.YAMLException;

/**
 * Defines the probes (periodic self-checks) of a registry node, and plans which to run from its settings and its
 * optional probe file. The built-in kinds are {@code quorum} (a majority confirms a read), {@code disk} (there is
 * enough free space), {@code certificates} (none expires soon) and {@code canary} (the leader writes a test document).
 */
public record NodeProbes(
        Replica replica,
        ReadBarrier barrier,
        LeaderProposals proposals,
        DiskGate disk,
        Supplier<List<CertificateInUse>> certificates,
        InstantSource clock) {
    /**
     * Returns the probes to run.
     *
     * @throws ConfigException if the probe file is invalid
     */
    public List<ProbeKinds.ConfiguredProbe> plan(ServerConfig.Probes config) throws ConfigException {
        return plan(config, () -> this);
    }

    /** Validates the probe configuration without a running node. */
    public static void check(ServerConfig.Probes config) throws ConfigException {
        plan(config, () -> {
            throw new IllegalStateException("the probe cannot run without a running node");
        });
    }

    private static List<ProbeKinds.ConfiguredProbe> plan(ServerConfig.Probes config, Supplier<NodeProbes> node)
            throws ConfigException {
        Map<String, ProbeSpec> builtInSpecs = new LinkedHashMap<>();
        List.of("quorum", "disk", "certificates")
                .forEach(kind -> addIfEnabled(builtInSpecs, kind, config.intervalMs()));
        addIfEnabled(builtInSpecs, "canary", config.canaryIntervalMs());
        try {
            List<ProbeSpec> fileSpecs = config.file() == null ? List.of() : read(config.file());
            fileSpecs.forEach(spec -> builtInSpecs.remove(ProbeKinds.nameOf(spec)));
            return kinds(node)
                    .create(Stream.concat(builtInSpecs.values().stream(), fileSpecs.stream())
                            .toList());
        } catch (IOException | RegistryException | IllegalArgumentException e) {
            throw new ConfigException(List.of("probes.file " + config.file() + ": "
                    + (e instanceof IOException
                            ? "cannot be read; check that it exists and that the node's user may read it"
                            : e.getMessage())));
        }
    }

    private static void addIfEnabled(Map<String, ProbeSpec> specs, String kind, long intervalMs) {
        if (intervalMs > 0) {
            specs.put(
                    kind,
                    ProbeSpec.newBuilder()
                            .setKind(kind)
                            .setInterval(Durations.fromMillis(Math.max(100, intervalMs)))
                            .build());
        }
    }

    private static List<ProbeSpec> read(Path file) throws IOException {
        String text = TextFiles.read(file);
        Object tree;
        try {
            // Read all scalars as strings, which protobuf's JSON parser also accepts for numbers.
            boolean resolveNulls = false;
            tree = YamlReader.readValues(text, resolveNulls);
        } catch (YAMLException e) {
            throw new IllegalArgumentException(YamlErrors.describe(text, e), e);
        } catch (ExceededException e) {
            throw new IllegalArgumentException("the file exceeds a limit of the YAML parser: " + e.getMessage(), e);
        }
        ProbeFile.Builder probeFile = ProbeFile.newBuilder();
        ProtoJson.parse(JsonWriter.compact(tree).getBytes(StandardCharsets.UTF_8), probeFile);
        if (probeFile.hasNotify()) {
            throw new IllegalArgumentException(
                    "a node does not send notifications; use an agent for that, or alert on the node's metrics");
        }
        return probeFile.getProbesList();
    }

    /** Maps each kind to a probe factory. The node is supplied lazily, so that validation does not need one. */
    private static ProbeKinds kinds(Supplier<NodeProbes> node) {
        return new ProbeKinds()
                .withKind(
                        "quorum",
                        params -> () -> Probe.Outcome.of(
                                true,
                                "a majority confirms entry "
                                        + node.get()
                                                .barrier
                                                .confirm(deadline(params))
                                                .logIndex()))
                .withKind(
                        "disk",
                        params -> () -> Probe.Outcome.of(
                                !node.get().disk.isLow(), (node.get().disk.freeBytes() >> 20) + " MiB free"))
                .withKind(
                        "certificates",
                        params -> CertificateExpiryProbe.create(
                                params,
                                () -> node.get().certificates.get(),
                                () -> node.get().clock.instant()))
                .withKind("canary", params -> () -> node.get().writeCanary(deadline(params)));
    }

    private static Deadline deadline(ProbeParams params) {
        return Deadline.inMs(params.timeout().toMillis());
    }

    private Probe.Outcome writeCanary(Deadline deadline) {
        try (StoreSnapshot view = replica.snapshot()) {
            RegionRow region = RegionStates.row(view);
            // Only the leader writes, and not in a region that copies the canary document from the primary region.
            if (!replica.isLeader()
                    || (RegionStates.followsAnotherRegion(region)
                            && ConfigKind.CONFIG.isReplicated(region.getScope(), Canary.NAME))) {
                return Probe.Outcome.of(true, "skipped, because another node writes the canary");
            }
        }
        Command write = Commands.wrapAsSystem(WriteCanaryRequest.getDefaultInstance(), "meshkit:canary");
        CommandOutcome outcome = proposals.submit(Commands.withRequestId(write, RequestIds.next("canary")), deadline);
        return Probe.Outcome.of(
                !outcome.hasRejection(),
                outcome.hasRejection() ? outcome.getRejection().getMessage() : "written");
    }
}
