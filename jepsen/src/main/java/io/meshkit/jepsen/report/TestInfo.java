package io.meshkit.jepsen.report;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * The parameters of a fault test's run. The component names are JSON keys in {@code test.json}.
 *
 * @param name used in headings and as the name of the JUnit suite
 * @param workloads the workloads' names, as listed in {@link io.meshkit.jepsen.checker.suite.Checkers}
 * @param nemeses the requested faults, for example {@code partition:leader}
 * @param nodes the ids of the nodes
 * @param timeLimitSeconds the duration of the load, or 0 if it has another limit
 * @param rate the offered operations per second, or 0 for as many as possible
 * @param concurrency the number of client threads
 * @param startedAt the start time in ISO-8601 format
 * @param command the command line that repeats the run
 * @param skipped the faults that could not be injected
 * @param settings further values, by name
 */
public record TestInfo(
        String name,
        List<String> workloads,
        List<String> nemeses,
        List<String> nodes,
        long seed,
        long timeLimitSeconds,
        double rate,
        int concurrency,
        String startedAt,
        String command,
        List<Skipped> skipped,
        SequencedMap<String, String> settings) {
    /** The setting that records how long operations ran before the time limit began. */
    public static final String LEAD_IN_SECONDS = "leadInSeconds";

    /** A fault ({@code what}) that this machine cannot inject, and the reason ({@code why}). */
    public record Skipped(String what, String why) {}

    public TestInfo {
        workloads = List.copyOf(workloads);
        nemeses = List.copyOf(nemeses);
        nodes = List.copyOf(nodes);
        skipped = List.copyOf(skipped);
        settings = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(settings));
    }
}
