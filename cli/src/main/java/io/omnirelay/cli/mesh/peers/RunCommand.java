package io.omnirelay.cli.mesh.peers;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.Peer;
import io.omnirelay.agent.supervise.EventLog;
import io.omnirelay.agent.supervise.LocalService;
import io.omnirelay.agent.supervise.ServiceRun;
import io.omnirelay.agent.supervise.WrappedRun;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.RecordFields;
import io.omnirelay.cli.mesh.kinds.RecordGroup;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh run}: runs a program as a child process, and keeps it registered as a peer (a service instance
 * in discovery) while its health checks pass. It lets a program without the SDK take part in service discovery.
 */
@Command(
        name = "run",
        description = "Runs a command, and keeps it registered as a peer while it is healthy.",
        footer = {
            "",
            "On SIGTERM or SIGINT, the peer leaves discovery, and the command gets the signal after --drain.",
            "The exit code is the command's. Example:",
            "  omnirelay mesh run --role web --endpoint http=10.0.0.7:8080 \\",
            "      --check http://localhost:8080/health -- python3 app.py"
        })
@IgnoredOptions({"--consistency", "--json", "--output"})
@SuppressWarnings("NullAway.Init") // Set by picocli.
public final class RunCommand implements Callable<Integer> {
    private static final List<String> STOP_SIGNALS = List.of("TERM", "INT", "QUIT", "HUP", "USR1", "USR2", "WINCH");

    @ParentCommand
    MeshCommand mesh;

    @Parameters(paramLabel = "COMMAND", arity = "1..*", description = "The program, followed by its own arguments.")
    List<String> command;

    @Option(names = "--id", paramLabel = "ID", description = "The peer's id. Default: the role and the first address.")
    String id = "";

    @Mixin
    RecordFields fields = new RecordFields(RecordGroup.PEERS);

    @Mixin
    CheckFlags checks;

    @Option(
            names = "--lease-ttl",
            paramLabel = "TIME",
            description = "How long the peer stays in discovery if this machine fails. Default: "
                    + LocalService.LEASE_TTL_DEFAULT + ".")
    String leaseTtl = LocalService.LEASE_TTL_DEFAULT;

    @Mixin
    DrainFlag drain;

    @Option(
            names = "--stop-signal",
            paramLabel = "SIGNAL",
            description = "The signal that stops the command, for example QUIT. Default: the one received.")
    @Nullable
    String stopSignal;

    @Option(
            names = "--stop-timeout",
            paramLabel = "TIME",
            description = "How long the command may take to stop before it is killed. Default: 20s.")
    String stopTimeout = "20s";

    @Override
    public Integer call() throws InterruptedException {
        LocalService service = buildService();
        ServiceRun.StopPolicy stopSettings = new ServiceRun.StopPolicy(
                drain.time(), parseStopSignal(), OptionValues.duration("--stop-timeout", stopTimeout));
        EventLog log = new EventLog(mesh.streams());
        Session session = mesh.sessionWithoutCheck();
        return WrappedRun.execute(
                () -> new ServiceRun(session.client(), service, stopSettings, log), command, session::close);
    }

    private LocalService buildService() {
        try {
            return LocalService.of(
                    fields.setIn(Peer.newBuilder()).setId(id).build(),
                    OptionValues.duration("--lease-ttl", leaseTtl),
                    checks.checks(),
                    checks.timing());
        } catch (IllegalArgumentException e) {
            throw RegistryException.of(
                    ErrorCode.INVALID_REQUEST, String.valueOf(e.getMessage()), "See omnirelay mesh run --help", e);
        }
    }

    private @Nullable String parseStopSignal() {
        if (stopSignal == null) {
            return null;
        }
        String name = stopSignal.toUpperCase(Locale.ROOT).replaceFirst("^SIG", "");
        if (!STOP_SIGNALS.contains(name)) {
            throw OptionValues.invalid("--stop-signal", stopSignal, "one of " + String.join(", ", STOP_SIGNALS));
        }
        return name;
    }
}
