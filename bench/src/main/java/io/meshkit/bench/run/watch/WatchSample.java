package io.meshkit.bench.run.watch;

/**
 * One measurement of watch delivery on one node while shard records change. The component names are the JSON keys in
 * {@code growth.json}.
 *
 * @param watchers the number of watchers
 * @param changesPerSecond the rate of acknowledged changes in the measurement window
 * @param delivered the events delivered to the watchers during the whole run
 * @param p50Ms the median time from sending a change until a watcher receives it
 * @param lagP50Ms the median time from a change's acknowledgement until a watcher receives it
 * @param wrong the number of watchers with lost, duplicated or reordered events
 * @param missing the number of events that were not received
 * @param disorders the number of events that were duplicated or out of order
 * @param failedChanges the number of changes that were not acknowledged
 * @param rssBeforeBytes the node's memory before the watches were opened; 0 if it is on another machine
 * @param rssBytes the node's memory at the end of the window
 * @param nodeCores the cores used by the node
 * @param clientCores the cores used by this process
 * @param othersCores the cores used by all other processes, including the other nodes
 */
public record WatchSample(
        int watchers,
        double changesPerSecond,
        long delivered,
        double deliveredPerSecond,
        double p50Ms,
        double p99Ms,
        double maxMs,
        double lagP50Ms,
        double lagP99Ms,
        int wrong,
        long missing,
        long disorders,
        long failedChanges,
        long rssBeforeBytes,
        long rssBytes,
        double nodeCores,
        double clientCores,
        double othersCores) {

    public boolean passed() {
        return wrong == 0 && delivered > 0;
    }
}
