package io.omnirelay.cli.quorum;

import io.meshkit.v1.CreateSnapshotRequest;
import io.meshkit.v1.CreateSnapshotResponse;
import io.meshkit.v1.QuorumServiceGrpc;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.output.Json;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay quorum snapshot}: makes one registry server take a Raft snapshot and purge its log. This is not a
 * backup.
 */
@Command(name = "snapshot", description = "Takes a snapshot on a node (--node, or else any), and purges its Raft log.")
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
@IgnoredOptions("--consistency")
final class SnapshotCommand implements Callable<Integer> {

    @ParentCommand
    QuorumCommand quorum;

    @Override
    public Integer call() {
        try (Session session = quorum.session()) {
            CreateSnapshotResponse response = session.call(
                    QuorumServiceGrpc.getCreateSnapshotMethod(), CreateSnapshotRequest.getDefaultInstance());
            switch (quorum.global().format()) {
                case JSON -> quorum.streams().out().println(Json.indented(response));
                case YAML -> quorum.streams().out().print(Json.yamlWithDefaults(response));
                case TABLE ->
                    quorum.streams()
                            .out()
                            .println(response.getNode() + ": snapshot at log index " + response.getLogIndex());
            }
        }
        return 0;
    }
}
