package io.meshkit.server.admission;

import io.meshkit.server.config.ServerConfig;

/**
 * The limits on lists.
 *
 * @param listsMax         read and encoded at the same time; 0: see {@link #runningMax}
 * @param responseBytesMax of large responses that have not been delivered yet
 */
public record ListLimits(int listsMax, long responseBytesMax) {
    private static final int HALF_OF_THE_CORES =
            Math.max(1, Runtime.getRuntime().availableProcessors() / 2);

    public static ListLimits of(ServerConfig.Admission config) {
        return new ListLimits(config.listsMax(), config.responseBytesMax());
    }

    int runningMax() {
        return listsMax == 0 ? HALF_OF_THE_CORES : listsMax;
    }
}
