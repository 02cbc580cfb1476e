package io.meshkit.jepsen.run;

import io.meshkit.jepsen.checker.Verdict;
import io.meshkit.jepsen.os.Capabilities;
import io.meshkit.jepsen.os.Capability;
import io.meshkit.jepsen.os.CapabilityProbe;
import io.meshkit.jepsen.report.Report;
import io.meshkit.jepsen.report.RunResult;
import io.meshkit.process.RoundTripProbe;
import io.meshkit.process.StandardInput;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The part of {@code jepsen run}, the fault-injection test, that executes inside a sandbox of private Linux namespaces.
 * It detects which faults (nemeses) the machine supports, runs the test, and writes the report.
 */
final class InsideSandbox {
    private static final Set<Capability> NETWORK_CAPABILITIES = EnumSet.of(Capability.VETH, Capability.NFTABLES);

    private InsideSandbox() {}

    /** Runs the test, and returns the exit code. */
    static int run(RunOptions options) throws IOException, InterruptedException {
        PrintStream out = System.out;
        StandardInput.exitWhenClosed();
        Capabilities capabilities = CapabilityProbe.detect();
        out.println("This machine can do:");
        out.print(capabilities.toTable());
        // The multi-region test ("mirror") has its own faults, which need only the network.
        FaultSelection faultSelection =
                FaultSelection.select(options.isMultiRegion() ? List.of() : options.nemeses(), capabilities);
        faultSelection.skipped().forEach(skip -> out.println("SKIPPED " + skip.what() + ": " + skip.why()));
        if (!faultSelection.requiredButSkipped(options).isEmpty()) {
            out.println("UNKNOWN: --require forbids skipping " + faultSelection.requiredButSkipped(options));
            return Verdict.UNKNOWN.exitCode();
        }
        if (!capabilities.missing().isEmpty() && capabilities.firstMissingReason(NETWORK_CAPABILITIES) != null) {
            out.println("UNKNOWN: cannot run here: failed to create a virtual network between the nodes");
            return Verdict.UNKNOWN.exitCode();
        }
        if (!faultSelection.skipped().isEmpty() && faultSelection.supported().isEmpty()) {
            Files.createDirectories(options.outputDirectory());
            Files.writeString(
                    options.outputDirectory().resolve(Report.SKIPPED),
                    faultSelection.skipped().stream()
                            .map(skip -> skip.what() + ": " + skip.why() + "\n")
                            .collect(Collectors.joining()));
            out.println("UNKNOWN: all requested faults were skipped");
            return Verdict.UNKNOWN.exitCode();
        }
        // Print the command line that repeats this run.
        out.println("again: " + options.command());
        RunResult result;
        try {
            if (!options.conditions().isNone()) {
                out.printf(
                        Locale.ROOT,
                        "conditions: %s; measured round trip %.2f ms%n",
                        options.conditions().describe(),
                        RoundTripProbe.medianMs(options.conditions()));
            }
            result = options.isMultiRegion()
                    ? new MirrorRun(options, out).run(faultSelection)
                    : new Run(options, faultSelection, out).run();
        } catch (IOException | IllegalStateException | IllegalArgumentException e) {
            out.println("UNKNOWN: the run could not be completed: " + e.getMessage());
            return Verdict.UNKNOWN.exitCode();
        }
        Report.write(options.outputDirectory(), result);
        result.judgements().forEach(judgement -> out.print(judgement.toText()));
        out.println(Summary.format(result) + "; " + options.outputDirectory());
        return result.verdict().exitCode();
    }
}
