package io.omnirelay.cli.quorum;

import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.ops.members.QuorumView;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay quorum restart}: does a rolling restart of the registry's servers, so that a majority keeps serving.
 * {@link RestartRun} does the work.
 */
@Command(
        name = "restart",
        description = "Restarts the members one at a time, the leader last, or only the one named by --node.",
        exitCodeListHeading = "%nExit code:%n",
        exitCodeList = {
            "0:All restarted members are serving again.",
            "6:A member was not restarted, because another one is not serving.",
            "9:No member answers.",
            "11:A member did not come back; the next ones were not touched."
        },
        footer = {
            "",
            "A leader first transfers its leadership, and each member must catch up before the next one stops. Clients"
                    + " keep working.",
            "A member that is down is started."
        })
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
@IgnoredOptions({"--timeout", "--consistency"})
final class RestartCommand implements Callable<Integer> {
    private static final Consumer<QuorumView> NO_FOLLOW_UP = view -> {};

    @ParentCommand
    QuorumCommand quorum;

    @Mixin
    RollingFlags flags;

    @Override
    public Integer call() throws IOException {
        return new RestartRun(quorum, flags).run(NO_FOLLOW_UP);
    }
}
