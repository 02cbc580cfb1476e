package io.meshkit.bench.run.xds;

import java.util.Locale;

/**
 * One measurement.
 *
 * @param stateBytes what all streams together were sent at their beginning
 * @param changeBytes what they were sent for one change
 * @param p99Ms from the sending of a change until a client has it
 * @param nodeCores that the asked node kept busy; 0 if it is not on this machine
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
    public static final String HEADING =
            "protocol follows state KiB change KiB p50 ms p99 ms node cores clients' node MiB";

    public String row() {
        return String.format(
                Locale.ROOT,
                "%-8s %7d %9d %10d %6.0f %6.0f %10.2f %8.2f %8d",
                protocol,
                followed,
                stateBytes >> 10,
                changeBytes >> 10,
                p50Ms,
                p99Ms,
                nodeCores,
                clientCores,
                nodeRssBytes >> 20);
    }
}
