package io.omnirelay.cli.quorum;

import com.google.protobuf.util.Timestamps;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.RepairClockRequest;
import io.meshkit.v1.RepairClockResponse;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.output.Json;
import io.omnirelay.cli.output.Names;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay quorum repair-clock}: resets the quorum's time after a clock error. The leader stamps each Raft log
 * entry with <em>log time</em>, which normally never goes backwards, so a wrong clock can leave it in the future. This
 * command makes the quorum use its members' system clocks again.
 */
@Command(
        name = "repair-clock",
        description = {
            "Resets the quorum's time to that of its members' system clocks.",
            "Moves log time back if it is ahead. This machine's clock must agree with the members' clocks."
        })
@SuppressWarnings("NullAway.Init") // Set by picocli.
@IgnoredOptions("--consistency")
final class RepairClockCommand implements Callable<Integer> {
    @ParentCommand
    QuorumCommand quorum;

    @Option(names = "--dry-run", description = "Shows what would change, and changes nothing.")
    boolean dryRun;

    @Option(
            names = "--reason",
            paramLabel = "TEXT",
            defaultValue = "",
            description = "The reason, for the audit history.")
    String reason;

    @Override
    public Integer call() {
        try (Session session = quorum.session()) {
            RepairClockResponse response = session.call(
                    QuorumServiceGrpc.getRepairClockMethod(),
                    RepairClockRequest.newBuilder()
                            .setOptions(MutationOptions.newBuilder()
                                    .setDryRun(dryRun)
                                    .setReason(reason))
                            .setTime(Timestamps.fromMillis(System.currentTimeMillis()))
                            .build());
            switch (quorum.global().format()) {
                case JSON -> quorum.streams().out().println(Json.indented(response));
                case YAML -> quorum.streams().out().print(Json.yamlWithDefaults(response));
                case TABLE -> lines(response).forEach(quorum.streams().out()::println);
            }
        }
        return 0;
    }

    private List<String> lines(RepairClockResponse response) {
        List<String> lines = new ArrayList<>();
        lines.add("the quorum " + (dryRun ? "would use" : "uses") + " the time "
                + Instant.ofEpochSecond(response.getTime().getSeconds()));
        lines.add(
                response.hasLogTimeMovedBack()
                        ? "log time " + (dryRun ? "would be" : "was") + " moved back by "
                                + Names.format(response.getLogTimeMovedBack())
                        : "log time is not ahead");
        response.getUnreachableList()
                .forEach(node -> lines.add(node + " did not answer; it adopts that time when it returns"));
        return lines;
    }
}
