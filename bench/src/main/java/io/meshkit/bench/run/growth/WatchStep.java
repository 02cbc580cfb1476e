package io.meshkit.bench.run.growth;

import io.meshkit.bench.run.watch.WatchSample;
import org.jspecify.annotations.Nullable;

/**
 * What was found with one number of watchers.
 *
 * @param sample         null if it could not be measured
 * @param failure        why not; empty if it could
 * @param clientRssBytes resident memory of this process afterwards
 */
record WatchStep(
        int watchers,
        int namespaces,
        IdleWait.Outcome idle,
        @Nullable WatchSample sample,
        String failure,
        long clientRssBytes) {

    /** Measured, and every watcher received what the journal says. */
    boolean holds() {
        return sample != null && sample.holds();
    }
}
