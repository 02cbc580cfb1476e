package io.omnirelay.cli.mesh.diagnostics;

import io.meshkit.v1.GetCapacityRequest;
import io.meshkit.v1.QuorumServiceGrpc;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.mesh.MeshCommand;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParentCommand;

/** {@code omnirelay mesh capacity}. */
@Command(name = "capacity", description = "Shows a node's usage, load and limits.")
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
@IgnoredOptions("--consistency")
public final class CapacityCommand implements Callable<Integer> {

    @ParentCommand
    MeshCommand mesh;

    @Override
    public Integer call() {
        return mesh.show(
                QuorumServiceGrpc.getGetCapacityMethod(),
                GetCapacityRequest.getDefaultInstance(),
                response -> response);
    }
}
