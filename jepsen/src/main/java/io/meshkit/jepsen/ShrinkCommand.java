package io.meshkit.jepsen;

import io.meshkit.jepsen.checker.Verdict;
import io.meshkit.jepsen.checker.suite.Checkers;
import io.meshkit.jepsen.history.History;
import io.meshkit.jepsen.history.HistoryException;
import io.meshkit.jepsen.sim.Schedule;
import io.meshkit.jepsen.sim.Simulation;
import io.meshkit.jepsen.sim.Soak;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Implements {@code omnirelay jepsen shrink}, which reduces a test failure to a minimal example. The input is either
 * the schedule (list of steps) of a failing simulation, or an invalid history of operations ({@code .jsonl}).
 *
 * <p>The exit code is 1 if the input fails and was shrunk, 0 if it does not fail, and 2 if a file cannot be read or
 * written.
 */
final class ShrinkCommand {
    static final String USAGE =
            "omnirelay jepsen shrink [--workload NAMES] [--out FILE] <schedule.json | history.jsonl>";

    private static final String HISTORY_EXTENSION = ".jsonl";

    private ShrinkCommand() {}

    static int run(String[] args, PrintStream out) {
        SubcommandArguments arguments = SubcommandArguments.parse(args, "out", "workload");
        if (arguments == null || arguments.positional().size() != 1) {
            out.println("usage: " + USAGE);
            return Verdict.UNKNOWN.exitCode();
        }
        String file = arguments.positional().getFirst();
        try {
            if (file.endsWith(HISTORY_EXTENSION)) {
                return shrinkHistory(Path.of(file), arguments, out);
            }
            Schedule schedule = Schedule.read(Path.of(file));
            if (Simulation.run(schedule).failure().isEmpty()) {
                out.println("the schedule does not fail: there is nothing to shrink");
                return Verdict.VALID.exitCode();
            }
            // Removes steps for as long as the simulation still fails.
            Schedule minimal = Soak.minimize(schedule);
            Files.writeString(Path.of(arguments.get("out", file)), minimal.toJson());
            out.println(minimal.steps().size() + " steps are left of "
                    + schedule.steps().size());
            return Verdict.INVALID.exitCode();
        } catch (IOException e) {
            out.println("cannot read or write a file: " + e);
        } catch (IllegalArgumentException | HistoryException e) {
            out.println(file + ": " + e.getMessage());
        }
        return Verdict.UNKNOWN.exitCode();
    }

    private static int shrinkHistory(Path file, SubcommandArguments arguments, PrintStream out) throws IOException {
        List<String> workloads = List.of(arguments.get("workload", "register").split(",", -1));
        History history = History.read(file);
        Optional<History> minimal = HistoryShrinker.shrink(workloads, history);
        if (minimal.isEmpty()) {
            out.println("the history has no violation: there is nothing to shrink");
            return Verdict.VALID.exitCode();
        }
        Path outputFile = Path.of(arguments.get(
                "out", file.resolveSibling("minimal" + HISTORY_EXTENSION).toString()));
        minimal.get().write(outputFile);
        Checkers.check(workloads, minimal.get()).stream()
                .filter(judgement -> judgement.verdict() == Verdict.INVALID)
                .forEach(judgement -> out.print(judgement.toText()));
        out.println(minimal.get().events().size() + " events are left of "
                + history.events().size() + ", in " + outputFile);
        return Verdict.INVALID.exitCode();
    }
}
