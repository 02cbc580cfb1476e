package io.meshkit.jepsen;

import io.meshkit.jepsen.run.MatrixCommand;
import io.meshkit.jepsen.run.RunFaultTestCommand;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Entry point of {@code omnirelay jepsen}, the registry's Jepsen-style fault tests. It dispatches to the subcommand
 * that the first argument names.
 */
public final class Main {
    private static final String USAGE = """
            Usage: omnirelay jepsen COMMAND
              run                                       Injects faults into a quorum of real processes under load;
                                                        see omnirelay jepsen run --help
              matrix --out DIR                          Runs every workload with every fault;
                                                        see omnirelay jepsen matrix --help
              check [--workload NAMES] <history.jsonl>  Checks a recorded history. Default workload: register.
              sim [--schedules N] [--seed S] [--steps M] [--out FILE]
                                                        Runs random schedules on a simulated quorum until one fails.
              replay [--history FILE] <schedule.json>   Runs a saved schedule.
              shrink [--out FILE] <schedule.json>       Minimizes a failing schedule,
              shrink [--workload NAMES] <history.jsonl> or an invalid history, into minimal.jsonl beside it.

            Exit code:
              0   valid
              1   invalid
              2   unknown: out of budget, an operation that no model knows, or an unreadable file""";

    private Main() {}

    public static void main(String[] args) {
        System.exit(run(args, new PrintStream(System.out, true, StandardCharsets.UTF_8)));
    }

    static int run(String[] args, PrintStream out) {
        String command = args.length == 0 ? "" : args[0];
        String[] rest = Arrays.stream(args).skip(1).toArray(String[]::new);
        return switch (command) {
            case "run" -> RunFaultTestCommand.run(rest);
            case "matrix" -> MatrixCommand.run(rest);
            case "check" -> CheckCommand.run(rest, out);
            case "sim" -> SimCommand.sim(rest, out);
            case "replay" -> SimCommand.replay(rest, out);
            case "shrink" -> ShrinkCommand.run(rest, out);
            default -> {
                out.println(USAGE);
                yield rest.length == 0 && (command.equals("--help") || command.equals("-h")) ? 0 : 2;
            }
        };
    }
}
