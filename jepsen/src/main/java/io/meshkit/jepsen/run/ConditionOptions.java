package io.meshkit.jepsen.run;

import io.meshkit.process.Conditions;
import picocli.CommandLine.Option;

/** The options for the emulated network and disk, which {@code jepsen run} and {@code jepsen matrix} share. */
final class ConditionOptions {
    @Option(names = "--rtt", paramLabel = "TIME", description = Conditions.RTT_HELP)
    String rtt = "0";

    @Option(names = "--sync", paramLabel = "TIME", description = Conditions.SYNC_HELP)
    String sync = "0";

    @Option(names = "--loss", paramLabel = "PERCENT", description = Conditions.LOSS_HELP)
    String loss = "0";

    @Option(names = "--bandwidth", paramLabel = "RATE", description = Conditions.BANDWIDTH_HELP)
    String bandwidth = "0";

    /** Returns the conditions, or throws {@link IllegalArgumentException} if a value is invalid. */
    Conditions parse() {
        return Conditions.parse(rtt, sync, loss, bandwidth);
    }
}
