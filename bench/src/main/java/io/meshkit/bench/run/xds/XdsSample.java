package io.meshkit.bench.run.xds;

import io.meshkit.report.ResultTable;

/**
 * One measurement of {@code bench xds}, which pushes endpoint changes to many xDS clients. The component names are the
 * JSON keys in {@code xds.json}.
 *
 * @param protocol "delta", or "sotw" for state of the world
 * @param followed the number of services to which each stream subscribes
 * @param stateBytes the bytes sent to all streams as their initial state
 * @param changeBytes the bytes sent to all streams for one change
 * @param p99Ms the 99th percentile of the time from sending a change until a client receives it
 * @param nodeCores the cores used by the node; 0 if it is on another machine
 */
public record XdsSample(
        String protocol,
        int followed,
        long stateBytes,
        long changeBytes,
        double p50Ms,
        double p99Ms,
        double nodeCores,
        double clientCores,
        long nodeRssBytes) {

    public static final ResultTable<XdsSample> TABLE = new ResultTable<XdsSample>()
            .text("protocol", XdsSample::protocol)
            .count("follows", XdsSample::followed)
            .count("state KiB", sample -> sample.stateBytes >> 10)
            .count("change KiB", sample -> sample.changeBytes >> 10)
            .count("p50 ms", XdsSample::p50Ms)
            .count("p99 ms", XdsSample::p99Ms)
            .number("node cores", "%.2f", XdsSample::nodeCores)
            .number("clients'", "%.2f", XdsSample::clientCores)
            .count("node MiB", sample -> sample.nodeRssBytes >> 20);
}
