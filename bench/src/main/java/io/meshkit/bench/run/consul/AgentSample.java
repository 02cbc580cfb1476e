package io.meshkit.bench.run.consul;

import io.meshkit.report.ResultTable;

/**
 * One system's result in {@code omnirelay bench consul}.
 *
 * @param deliveries how often a change reached a blocking query
 * @param needlessReturns how often a blocking query returned although its service had not changed
 * @param peakRssMib the highest resident memory of the agent that has the queries, since it started
 */
public record AgentSample(
        String system,
        long deliveries,
        long needlessReturns,
        double p50Ms,
        double p99Ms,
        double maxMs,
        long peakRssMib) {

    public static final ResultTable<AgentSample> TABLE = new ResultTable<AgentSample>()
            .text("system", AgentSample::system)
            .count("deliveries", AgentSample::deliveries)
            .count("needless", AgentSample::needlessReturns)
            .number("p50 ms", "%.1f", AgentSample::p50Ms)
            .number("p99 ms", "%.1f", AgentSample::p99Ms)
            .number("max ms", "%.1f", AgentSample::maxMs)
            .count("peak RSS MiB", AgentSample::peakRssMib);
}
