package io.omnirelay.cli.mesh;

import picocli.CommandLine.Option;

/** Options of every list. */
public final class ListFlags {

    @Option(names = "--limit", paramLabel = "N", description = "Maximum number of records to show. Default: all.")
    public long limit = Long.MAX_VALUE;

    @Option(
            names = "--page-size",
            paramLabel = "N",
            description = "Records per request, 1–500. Default: ${DEFAULT-VALUE}.")
    int pageSize = 500;

    /** At most the number of records that are wanted. */
    public int pageSize() {
        return (int) Math.max(1, Math.min(pageSize, limit));
    }
}
