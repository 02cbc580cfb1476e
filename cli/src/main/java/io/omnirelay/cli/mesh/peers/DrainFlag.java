package io.omnirelay.cli.mesh.peers;

import io.omnirelay.cli.input.OptionValues;
import java.time.Duration;
import picocli.CommandLine.Option;

/**
 * The {@code --drain} option of {@code mesh run} and {@code mesh agent}: how long to wait at shutdown after removing a
 * service from discovery, so that clients stop calling it.
 */
final class DrainFlag {
    @Option(
            names = "--drain",
            paramLabel = "TIME",
            description = "When stopping, how long to wait after leaving discovery, so that clients notice; 0 for no"
                    + " wait. Default: 7s, which exceeds the TTL of DNS answers.")
    String drain = "7s";

    Duration time() {
        return OptionValues.durationOrZero("--drain", drain);
    }
}
