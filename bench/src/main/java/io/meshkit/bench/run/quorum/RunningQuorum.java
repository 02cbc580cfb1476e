package io.meshkit.bench.run.quorum;

import io.meshkit.bench.systems.MeshKitDriver;
import io.meshkit.client.CallSettings;
import io.meshkit.client.ClientContext;
import io.meshkit.client.Endpoint;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.TransportMode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A quorum (a cluster of registry nodes) that was already running before the benchmark. It provides a client for the
 * quorum and finds those of its processes that run on this machine.
 *
 * @param file the {@code client.yaml} with its endpoints and credentials
 * @param context the content of that file
 */
public record RunningQuorum(Path file, ClientContext context) {
    /**
     * Loads the quorum's {@code client.yaml}.
     *
     * @param contextOption the value of {@code --context}, or null for the default
     * @throws io.meshkit.api.RegistryException INVALID_REQUEST if no such file is found
     */
    public static RunningQuorum find(@Nullable Path contextOption) throws IOException {
        Path file = ContextFile.find(contextOption, System.getenv());
        return new RunningQuorum(file, ClientContext.load(file));
    }

    Path directory() {
        return file.resolveSibling(".").normalize();
    }

    public List<String> nodeNames() {
        return context.endpoints().stream().map(Endpoint::node).toList();
    }

    /** Returns those of the named nodes that run on this machine. */
    public LocalNodes localNodes(List<String> names) {
        return LocalNodes.find(directory(), names, ProcFiles.ofThisMachine());
    }

    /**
     * Describes the machine, its fsync latency and the node processes whose resource use is measured. The processes are
     * included only if all nodes are local, since a partial total would mislead.
     */
    public BenchmarkEnvironment environment(BenchProgress progress) throws IOException {
        LocalNodes nodes = localNodes(nodeNames());
        if (nodes.nodes().size() < nodeNames().size()) {
            progress.print("not all nodes run on this machine: their CPU time, memory and disk are not measured");
            nodes = localNodes(List.of());
        }
        return new BenchmarkEnvironment(
                nodes,
                Machine.current(context.clusterId(), nodes.names()),
                nodes.nodes().isEmpty() ? null : FsyncLatency.probe(directory()));
    }

    /** Returns a client with a fixed transport, so that all measurements of a run are comparable. */
    public MeshKitClient client(CallSettings settings) {
        return MeshKitDriver.clientBuilder(context, settings)
                .transport(transport())
                .build();
    }

    public TransportMode transport() {
        return context.transport() == TransportMode.AUTO ? TransportMode.GRPC : context.transport();
    }
}
