package io.meshkit.jepsen;

import io.meshkit.jepsen.checker.Judgement;
import io.meshkit.jepsen.checker.Verdict;
import io.meshkit.jepsen.checker.suite.Checkers;
import io.meshkit.jepsen.history.History;
import io.meshkit.jepsen.history.HistoryException;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;

/**
 * Implements {@code omnirelay jepsen check}, which runs the consistency checkers of the named workloads on a recorded
 * history of operations, and prints their verdicts.
 *
 * <p>The exit code is 0 if the history is valid, 1 if it is invalid, and 2 if that is unknown or the file cannot be
 * read.
 */
final class CheckCommand {
    static final String USAGE = "omnirelay jepsen check [--workload NAME[,NAME...]] <history.jsonl>";

    private CheckCommand() {}

    static int run(String[] args, PrintStream out) {
        SubcommandArguments arguments = SubcommandArguments.parse(args, "workload");
        if (arguments == null || arguments.positional().size() != 1) {
            out.println("usage: " + USAGE);
            return Verdict.UNKNOWN.exitCode();
        }
        String file = arguments.positional().getFirst();
        try {
            List<String> workloads =
                    List.of(arguments.get("workload", "register").split(",", -1));
            Verdict verdict = Verdict.VALID;
            for (Judgement judgement : Checkers.check(workloads, History.read(Path.of(file)))) {
                out.print(judgement.toText());
                verdict = verdict.and(judgement.verdict());
            }
            out.println(verdict);
            return verdict.exitCode();
        } catch (IOException e) {
            out.println(Verdict.UNKNOWN + ": cannot read " + file + ": " + e);
        } catch (HistoryException | IllegalArgumentException e) {
            out.println(Verdict.UNKNOWN + ": " + e.getMessage());
        }
        return Verdict.UNKNOWN.exitCode();
    }
}
