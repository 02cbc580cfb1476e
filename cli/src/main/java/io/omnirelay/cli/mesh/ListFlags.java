package io.omnirelay.cli.mesh;

import picocli.CommandLine.Option;

/** The picocli options that all {@code mesh ... list} commands share: the result limit and the page size. */
public final class ListFlags {

    @Option(names = "--limit", paramLabel = "N", description = "Maximum number of records to show. Default: all.")
    public long limit = Long.MAX_VALUE;

    @Option(
            names = "--page-size",
            paramLabel = "N",
            description = "Records per request, 1 to 500. Default: ${DEFAULT-VALUE}.")
    int pageSize = 500;

    /** Returns the page size, reduced to {@code --limit} if that is smaller. */
    public int pageSize() {
        return (int) Math.max(1, Math.min(pageSize, limit));
    }
}
