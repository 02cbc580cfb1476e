package io.omnirelay.cli.quorum;

import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.TransferLeadershipRequest;
import io.meshkit.v1.TransferLeadershipResponse;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Json;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code omnirelay quorum transfer-leadership}: asks the Raft leader to hand over to another member. */
@Command(name = "transfer-leadership", description = "Transfers the Raft leadership to another node.")
@SuppressWarnings("NullAway.Init") // Set by picocli.
@IgnoredOptions("--consistency")
final class TransferLeadershipCommand implements Callable<Integer> {

    @ParentCommand
    QuorumCommand quorum;

    @Parameters(
            paramLabel = "NODE",
            defaultValue = "",
            description = "The new leader. Default: any other node that is up to date.")
    String target;

    @Override
    public Integer call() {
        try (Session session = quorum.session()) {
            TransferLeadershipResponse response = session.call(
                    QuorumServiceGrpc.getTransferLeadershipMethod(),
                    TransferLeadershipRequest.newBuilder().setNode(target).build());
            Format format = quorum.global().format();
            switch (format) {
                case JSON -> quorum.streams().out().println(Json.indented(response));
                case YAML -> quorum.streams().out().print(Json.yamlWithDefaults(response));
                case TABLE ->
                    quorum.streams().out().println(response.getLeader() + " is the leader, term " + response.getTerm());
            }
        }
        return 0;
    }
}
