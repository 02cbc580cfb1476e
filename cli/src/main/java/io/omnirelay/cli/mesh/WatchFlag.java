package io.omnirelay.cli.mesh;

import picocli.CommandLine.Option;

/** The option of every list that can be watched. */
public final class WatchFlag {

    @Option(
            names = {"-w", "--watch"},
            description = "Show the list, and then every change, until Ctrl-C: a table that is redrawn on a terminal,"
                    + " rows elsewhere, with --json a line per message.")
    public boolean on;
}
