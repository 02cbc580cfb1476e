package io.omnirelay.cli.mesh;

import picocli.CommandLine.Option;

/** The option of every list that can be watched. */
public final class WatchFlag {

    @Option(
            names = {"-w", "--watch"},
            description =
                    "Show the list, then every change, until Ctrl-C. Prints a live table on a terminal, one row per"
                            + " change elsewhere, or one line per message with --json.")
    public boolean on;
}
